/**
 * The output of all commands. It escapes control characters, so commands pass it values as they are.
 * Build several lines with `joinLines` or `table`, never with a line break in a string.
 */

import { stripVTControlCharacters } from 'node:util'
import { redactSecrets } from '@nodosum/kernel/internal'
import type { OutputConfiguration } from 'commander'
import { invocation } from './invocation.ts'
import { withOutsiders } from './partial-answer.ts'
import { joinLines, keepLines, paint, toTerminal } from './terminal-text.ts'

export { joinLines, keepLines, paint, toTerminal }

const stateColours = {
  alive: 'green',
  suspect: 'yellow',
  draining: 'yellow',
  failed: 'red',
  left: 'dim',
} as const

/** Colours a member state. */
export function paintState(state: keyof typeof stateColours): string {
  return paint(stateColours[state], state)
}

/** Formats indented JSON. */
export function formatJson(data: unknown): string {
  return keepLines(JSON.stringify(data ?? null, undefined, 2))
}

/** Splits a stack trace at its frames and causes. Other line breaks are part of a message, and stay escaped. */
export function stackLines(stack: string | undefined): string[] {
  return (
    stack?.split(/\n(?= +at |Caused by: )/).map((line) => `    ${paint('dim', '|')} ${line}`) ?? []
  )
}

/** Prints a result to stdout. Notices go to stderr. */
export function write(text: string): void {
  invocation().stdout.write(`${toTerminal(text)}\n`)
}

export function printNotice(text: string): void {
  invocation().stderr.write(`${toTerminal(text)}\n`)
}

/** Errors quote arguments and variables, any of which may be a misplaced secret. */
export function printError(text: string): void {
  invocation().stderr.write(`${redactSecrets(toTerminal(text))}\n`)
}

/** Where Commander prints. It lays out its help itself, which contains no data. */
export const commanderOutput: OutputConfiguration = {
  writeOut: (text) => invocation().stdout.write(text),
  writeErr: (text) => invocation().stderr.write(text),
  outputError: (text) => printError(keepLines(text.trimEnd())),
}

/** Overwrites the progress line on stderr. Does nothing outside a terminal. */
export function progress(text: string): void {
  const { stderr } = invocation()
  if (stderr.isTTY) stderr.write(`\r${toTerminal(text)}\x1b[K`)
}

/** Prints the data as JSON with `--json`, and through `render` otherwise. */
export function show<Data>(
  flags: { readonly json?: boolean },
  data: Data,
  render: (data: Data) => string,
): void {
  write(flags.json === true ? formatJson(withOutsiders(data)) : render(data))
}

/** Like `show`, for an object whose keys are node ids. A script would take any further key for a node. */
export function showByNode<Data extends Readonly<Record<string, unknown>>>(
  flags: { readonly json?: boolean },
  data: Data,
  render: (data: Data) => string,
): void {
  const entries = Object.entries(data).map(([node, value]) => [node, withOutsiders(value)])
  write(flags.json === true ? formatJson(Object.fromEntries(entries)) : render(data))
}

/** Formats a table with columns as wide as their longest cell. Cells may contain colour codes. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const all = [head.map((title) => paint('dim', title)), ...rows]
  const widths = head.map((_, column) =>
    all.reduce((widest, row) => Math.max(widest, widthOf(row[column])), 0),
  )
  return joinLines(
    all.map((row) =>
      row
        .map((cell, column) => cell + ' '.repeat((widths[column] ?? 0) - widthOf(cell)))
        .join('  ')
        .trimEnd(),
    ),
  )
}

function widthOf(cell = ''): number {
  return stripVTControlCharacters(toTerminal(cell)).length
}
