import { stripVTControlCharacters, styleText } from 'node:util'

type Style = Parameters<typeof styleText>[0]

/** Colour for people; none in pipes, with NO_COLOR or TERM=dumb. */
export function paint(style: Style, text: string): string {
  if (process.env.TERM === 'dumb' && !process.env.FORCE_COLOR) return text
  return styleText(style, text, { stream: process.stdout })
}

const stateColours = {
  alive: 'green',
  suspect: 'yellow',
  draining: 'yellow',
  failed: 'red',
  left: 'dim',
} as const

/** The state of a member. */
export function paintState(state: keyof typeof stateColours): string {
  return paint(stateColours[state], state)
}

/** The answer: data goes to stdout, and talk to stderr. */
export function write(text: string): void {
  process.stdout.write(`${text}\n`)
}

export function talk(text: string): void {
  process.stderr.write(`${text}\n`)
}

/** Replaces what it has said before, for people who wait. In a pipe it says nothing. */
export function progress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r${text}\x1b[K`)
}

/** With `--json`, the data as they are; else the lines that `render` makes of them. */
export function show<Data>(
  flags: { readonly json?: boolean },
  data: Data,
  render: (data: Data) => string,
): void {
  write(flags.json === true ? JSON.stringify(data, undefined, 2) : render(data))
}

/** Columns that are as wide as their longest cell. Cells may be coloured. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const all = [head.map((title) => paint('dim', title)), ...rows]
  const widths = head.map((_, column) =>
    all.reduce((widest, row) => Math.max(widest, widthOf(row[column])), 0),
  )
  return all
    .map((row) =>
      row
        .map((cell, column) => cell + ' '.repeat((widths[column] ?? 0) - widthOf(cell)))
        .join('  ')
        .trimEnd(),
    )
    .join('\n')
}

function widthOf(cell = ''): number {
  return stripVTControlCharacters(cell).length
}
