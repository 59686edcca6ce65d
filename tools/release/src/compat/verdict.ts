/** Compares the results of a release's programs with its list of expected differences. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { z } from 'zod'

/** The only reasons for which a released test may fail. docs/contributing/compatibility.md explains them. */
const reasons = [
  'wording',
  'added field',
  'corrected result',
  'closed security hole',
  'requested change',
] as const

const listSchema = z.strictObject({
  differences: z.array(
    z.strictObject({
      reason: z.enum(reasons),
      what: z.string().min(1),
      failures: z.array(z.string()).min(1),
    }),
  ),
})

export interface DifferenceList {
  readonly differences: readonly { readonly reason: string; readonly failures: readonly string[] }[]
}

/** The result of one test, or of one program of the manual. */
export interface Outcome {
  readonly file: string
  readonly title: string
  /** `line` is where `file` failed, if the stack trace shows it. */
  readonly failure: { readonly line: number | null; readonly message: string } | null
}

export interface Verdict {
  readonly passed: number
  readonly expected: number
  readonly unexpected: readonly Outcome[]
  /** Listed failures that did not occur, although their files ran. */
  readonly outdated: readonly string[]
}

/** @throws if the list is malformed, or gives a reason that is not allowed */
export function parseDifferences(text: string): DifferenceList {
  const result = listSchema.safeParse(parse(text))
  if (!result.success) throw new Error(z.prettifyError(result.error))
  return result.data
}

/**
 * Reads the list `COMMIT.yaml`. A release without that file has no differences.
 *
 * @throws as `parseDifferences` does
 */
export function readDifferences(
  commit: string,
  folder: string = join(import.meta.dirname, 'differences'),
): DifferenceList {
  const file = join(folder, `${commit}.yaml`)
  return existsSync(file) ? parseDifferences(readFileSync(file, 'utf8')) : { differences: [] }
}

/** It includes the line, so that an entry does not excuse a failure elsewhere in the same test. */
export function nameOf({ file, title, failure }: Outcome): string {
  return `${file}${failure?.line ? `:${failure.line}` : ''} > ${title}`
}

export function fileOf(name: string): string {
  return name.replace(/(:\d+)? > .*/s, '')
}

export function judge(outcomes: readonly Outcome[], { differences }: DifferenceList): Verdict {
  const listed = new Set(differences.flatMap(({ failures }) => failures))
  const failed = outcomes.filter(({ failure }) => failure !== null)
  const occurred = new Set(failed.map(nameOf))
  const ran = new Set(outcomes.map(({ file }) => file))
  const unexpected = failed.filter((outcome) => !listed.has(nameOf(outcome)))
  return {
    passed: outcomes.length - failed.length,
    expected: failed.length - unexpected.length,
    unexpected,
    outdated: [...listed].filter((name) => ran.has(fileOf(name)) && !occurred.has(name)),
  }
}
