import { errorFields } from '../core/error-fields.ts'
import type { LogFields, Logger } from '../core/logger.ts'
import { catchRejection } from '../core/thenable.ts'

/** Wraps a user's logger, so that its failure loses only the line. The first failure becomes a process warning. */
export function guardedLogger(root: Logger): Logger {
  let hasWarned = false
  const failed = (error: unknown): void => {
    if (hasWarned) return
    hasWarned = true
    const message = `the logger failed, so log lines are missing: ${errorFields(error).err.message}`
    process.emitWarning(message, 'NodosumWarning')
  }
  const guard = (logger: Logger): Logger => {
    const at =
      (level: Exclude<keyof Logger, 'child'>) =>
      (fields: LogFields, message: string): void => {
        try {
          catchRejection(logger[level](fields, message), failed)
        } catch (error) {
          failed(error)
        }
      }
    const child = (bindings: LogFields): Logger => {
      try {
        return guard(logger.child(bindings))
      } catch (error) {
        failed(error)
        return guard(logger)
      }
    }
    return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child }
  }
  return guard(root)
}
