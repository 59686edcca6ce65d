/**
 * Separates the CLI's own colours and line breaks from control characters in the data that it prints. Its own
 * carry a random mark, which no user or peer can know. `toTerminal` escapes all others, so a command can put
 * any value in a template string.
 */

import { randomUUID } from 'node:crypto'
import { styleText } from 'node:util'
import { escapeControls } from '@nodosum/kernel/internal'
import { invocation } from './invocation.ts'

type Style = Parameters<typeof styleText>[0]

const mark = randomUUID()

/** Colours text, except in pipes, with NO_COLOR, or with TERM=dumb. */
export function paint(style: Style, text: string): string {
  const { env, stdout } = invocation()
  if (env.TERM === 'dumb' && !env.FORCE_COLOR) return text
  const codes = styleText(style, ' ', { stream: stdout })
  const [open, close] = codes.replaceAll('\x1b', `${mark}\x1b`).split(' ')
  return `${open}${text}${close}`
}

/** Puts each text on its own line. */
export function joinLines(lines: readonly string[]): string {
  return lines.join(`${mark}\n`)
}

/** Keeps the line breaks of a text that was laid out on this machine, such as a stack trace. */
export function keepLines(text: string): string {
  return joinLines(text.split('\n'))
}

/**
 * Escapes every control character that is not from this module. The escapes are those of JSON, so JSON text
 * keeps its value.
 */
export function toTerminal(text: string): string {
  const [first = '', ...marked] = text.split(mark)
  const rest = marked.map((part) => part.slice(0, 1) + escapeControls(part.slice(1)))
  return escapeControls(first) + rest.join('')
}
