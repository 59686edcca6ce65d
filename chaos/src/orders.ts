/** A process program lists its commands once, as a table. The parent's types are derived from that table. */
import type { Command } from './child.ts'

type Handlers = Readonly<Record<string, (parameters: never) => unknown>>

/** The commands that a table accepts: the name of a handler, with the fields of its parameter. */
export type OrderOf<Table extends Handlers> = {
  [Name in keyof Table & string]: { readonly order: Name } & ParameterOf<Table[Name]>
}[keyof Table & string]

type ParameterOf<Handler> = Handler extends (parameters: infer Fields) => unknown ? Fields : never

/** Returns the function for `answerParent` that calls the handler of each command. */
export function dispatch(handlers: Handlers): (command: Command) => Promise<unknown> {
  return async (command) => {
    const handler = handlers[command.order]
    if (handler === undefined) throw new Error(`this process does not support ${command.order}`)
    return await handler(command as never)
  }
}
