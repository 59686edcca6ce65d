import { checkRequest } from '../base/call-checks.ts'
import type { RequestOptions } from '../base/call-options.ts'
import { declaredCause } from '../base/failure.ts'
import type { Target } from '../base/target.ts'
import { ContractError } from '../contracts/contract-error.ts'
import type { Environment } from '../environment/environment.ts'
import type { RequestContract } from '../request/request-call.ts'
import type { Application } from './application.ts'

export interface NamedCall {
  readonly to: Target
  readonly payload: unknown
  readonly options?: RequestOptions
}

/**
 * Calls a method by name, for tools that do not have its contract. Only the receiver validates the payload.
 * Errors declared in the receiver's contract arrive as `ContractError`s.
 *
 * @param method null for the untyped handler
 */
export function requestByName(
  application: Application,
  method: string | null,
  { to, payload, options }: NamedCall,
  { codec }: Pick<Environment, 'codec'>,
): Promise<unknown> {
  checkRequest(to, options)
  const contract: RequestContract = {
    idempotent: false,
    isManual: true,
    read: (reply) => reply,
    explain: async (error) => {
      const declared = declaredCause(error)
      if (declared === null || method === null) return error
      const { code, data, message, node } = declared
      const origin = { application: application.id, method, node }
      return new ContractError(origin, code, codec.decode(data.bytes, data.cbor), message)
    },
  }
  return application.request(to, payload, options, method, contract)
}
