/**
 * Separates the CLI's own colours and line breaks from control characters in the data that it prints. Its own
 * carry a random mark, which no user or peer can know. `toTerminal` escapes all others, so a command can put
 * any value in a template string.
 */
import { randomUUID } from 'node:crypto'
import { styleText } from 'node:util'
import { invocation } from './invocation.ts'

type Style = Parameters<typeof styleText>[0]

const mark = randomUUID()

/** C0, DEL, C1, the bidirectional controls, and the Unicode line and paragraph separators. */
// oxlint-disable-next-line security/detect-non-literal-regexp -- The mark does not come from input.
const controls = new RegExp(`(${mark})?([\\p{Cc}\\p{Bidi_Control}\\p{Zl}\\p{Zp}])`, 'gu')

const shortEscapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }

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
  return text.replaceAll(controls, (_, ownMark: string | undefined, control: string) => {
    if (ownMark !== undefined) return control
    return shortEscapes[control] ?? `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`
  })
}
