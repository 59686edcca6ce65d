import { shareClass } from '../base/shared-class.ts'

/**
 * An error declared by a contract. A handler throws it, and the caller receives its code and data. Create one
 * with `shop.reserve.error('OUT_OF_STOCK', data)` and test for it with `shop.reserve.isError(error,
 * 'OUT_OF_STOCK')`.
 */
export class ContractError<Code extends string = string, Data = unknown> extends Error {
  /** The error code declared in the contract. */
  readonly code: Code
  readonly data: Data
  readonly application: string
  readonly method: string
  /** The node whose handler threw the error. Null on the node that created it. */
  readonly node: string | null

  constructor(
    origin: { readonly application: string; readonly method: string; readonly node: string | null },
    code: Code,
    data: Data,
    message: string,
  ) {
    super(message)
    this.code = code
    this.data = data
    this.application = origin.application
    this.method = origin.method
    this.node = origin.node
  }
}

shareClass(ContractError, 'contract-error')
Object.defineProperties(ContractError.prototype, {
  name: { value: 'ContractError', writable: true, configurable: true },
})

/** The schema that declares an error, and the error's data before that schema's transforms. */
interface Declaration {
  readonly schema: object | undefined
  readonly data: unknown
}

/** A registered symbol, because the error may come from another copy of this package. */
const declaration = Symbol.for('nodosum.error-declaration')

export function withDeclaration<Made extends ContractError>(error: Made, value: Declaration): Made {
  return Object.defineProperty(error, declaration, { value })
}

export function declarationOf(error: ContractError): Declaration | undefined {
  return (error as { [declaration]?: Declaration })[declaration]
}

/** Whether a value is a `ContractError` of the given method. */
export function isContractError(
  value: unknown,
  method: { readonly application: string; readonly name: string },
): value is ContractError {
  if (!(value instanceof ContractError)) return false
  return value.application === method.application && value.method === method.name
}
