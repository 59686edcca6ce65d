import type { LogFields, Logger } from '../core/logger.ts'
import { plainFields } from './json-logger.ts'

interface WinstonLogger {
  log(entry: LogFields): void
  isLevelEnabled(level: string): boolean
}

/** Adapts winston or one of its loggers, whose methods have the same names but take the message first. Returns any other as is. */
export function adaptWinston(logger: Logger): Logger {
  const { createLogger, exceptions } = logger as unknown as Record<string, unknown>
  // The module forwards only some methods to its default logger, but a child of it has them all.
  const isModule = typeof createLogger === 'function' && exceptions !== undefined
  const candidate = isModule ? logger.child({}) : logger
  const { log, isLevelEnabled, transports } = candidate as unknown as Record<string, unknown>
  const isWinston =
    typeof log === 'function' && typeof isLevelEnabled === 'function' && Array.isArray(transports)
  return isWinston ? loggerWith(candidate as unknown as WinstonLogger, {}) : logger
}

function loggerWith(winston: WinstonLogger, bindings: LogFields): Logger {
  const at =
    (level: string) =>
    (fields: LogFields, message: string): void => {
      // winston formats a line before it checks the level.
      if (!winston.isLevelEnabled(level)) return
      // Pass one object: winston drops separate fields if the message contains a token such as `%s`.
      winston.log({ ...plainFields({ ...bindings, ...fields }), level, message })
    }
  return {
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (more) => loggerWith(winston, { ...bindings, ...more }),
  }
}
