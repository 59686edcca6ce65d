import { inspect } from 'node:util'
import { Logger as NestLogger } from '@nestjs/common'
import type { Logger } from 'nodosum'
import { escapeControls } from 'nodosum/internal'
import { invalid } from './decorators.ts'

const levels = ['debug', 'info', 'warn', 'error', 'silent']

/** Writes to Nest's logger. It has a level of its own, because Nest prints debug lines by default. */
export function nestLogger(minimum = 'warn', bindings: object = {}): Logger {
  if (!levels.includes(minimum))
    throw invalid(`logLevel must be one of ${levels.join(', ')}, not "${minimum}"`)
  const logger = new NestLogger('Nodosum')
  const writer = (level: Exclude<keyof Logger, 'child'>): Logger['info'] => {
    if (levels.indexOf(level) < levels.indexOf(minimum)) return () => undefined
    return (fields, message) => {
      const details = describe({ ...bindings, ...fields })
      logger[level === 'info' ? 'log' : level](`${escapeControls(message)} ${details}`)
    }
  }
  return {
    debug: writer('debug'),
    info: writer('info'),
    warn: writer('warn'),
    error: writer('error'),
    child: (more) => nestLogger(minimum, { ...bindings, ...more }),
  }
}

/** Formats fields with their control characters escaped. Only the frames of a stack begin new lines. */
function describe(fields: object): string {
  const frames = new Set(Object.values(fields).flatMap((value) => framesOf(value, 0)))
  const text = inspect(fields, { breakLength: Infinity, compact: true })
  const [first = '', ...rest] = text.split('\n').map(escapeControls)
  const lines = rest.map((line) => {
    const start = line.trimStart()
    return [...frames].some((frame) => start.startsWith(frame)) ? `\n    ${start}` : `\\n${start}`
  })
  return first + lines.join('')
}

/** Returns the frames of an error and its causes, without lines of a message that look like frames. */
function framesOf(value: unknown, depth: number): string[] {
  if (depth > 2 || !(Error.isError(value) || value instanceof Error)) return []
  const message = String(value.message)
  const frames = String(value.stack)
    .split('\n')
    .filter((line) => line.startsWith('    at ') && !message.includes(line))
  return [...frames.map((line) => line.trim()), ...framesOf(value.cause, depth + 1)]
}
