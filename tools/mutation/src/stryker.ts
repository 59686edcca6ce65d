/** Puts mutants into sources, each behind a switch, with Stryker's instrumenter. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import { root } from './workspace.ts'

export interface Mutant {
  readonly id: string
  /** Relative to the repository. */
  readonly file: string
  /** `file:line:column original => replacement` */
  readonly description: string
}

export interface SourceFile {
  readonly name: string
  readonly content: string
}

interface StrykerMutant {
  readonly id: string
  readonly fileName: string
  readonly replacement: string
  readonly status?: string
  /** Counted from 0. */
  readonly location: Record<'start' | 'end', { line: number; column: number }>
}

/** Counted from 1, and inclusive. */
export type LineRange = readonly [first: number, last: number]

interface Target {
  /** An absolute path. */
  readonly name: string
  /** Only code that lies wholly within one of them is mutated. */
  readonly lines: readonly LineRange[]
}

/** Returns the instrumented sources, and changes no file. */
export async function placeMutants(
  targets: readonly Target[],
): Promise<{ files: SourceFile[]; mutants: Mutant[] }> {
  const sources = targets.map((target) => ({
    ...target,
    content: readFileSync(target.name, 'utf8'),
  }))
  const { files, mutants } = await runStryker(sources)
  const described = sources.flatMap(({ name, content }) =>
    mutants
      .filter(({ fileName, status }) => fileName === name && status !== 'Ignored')
      .map((mutant) => ({
        id: mutant.id,
        file: relative(root, name),
        description: describe(mutant, content),
      })),
  )
  return { files, mutants: described }
}

async function runStryker(
  sources: readonly (SourceFile & Target)[],
): Promise<{ files: SourceFile[]; mutants: StrykerMutant[] }> {
  const cwd = join(root, 'tools/mutation/stryker')
  execFileSync('pnpm', ['install', '--frozen-lockfile', '--reporter=silent'], {
    cwd,
    stdio: 'inherit',
  })
  const entry = createRequire(join(cwd, 'package.json')).resolve('@stryker-mutator/instrumenter')
  const { Instrumenter } = await import(pathToFileURL(entry).href)
  const logger = { debug() {}, info() {}, warn: console.warn, isDebugEnabled: () => false }
  return new Instrumenter(logger).instrument(
    sources.map(({ lines, ...source }) => ({ ...source, mutate: lines.map(locationOf) })),
    { plugins: null, ignorers: [], excludedMutations: ['StringLiteral'] },
  )
}

function locationOf([first, last]: LineRange): StrykerMutant['location'] {
  return {
    start: { line: first - 1, column: 0 },
    end: { line: last - 1, column: Number.POSITIVE_INFINITY },
  }
}

function describe(
  { fileName, location: { start, end }, replacement }: StrykerMutant,
  content: string,
): string {
  const lines = content.split('\n')
  const original = [...lines.slice(start.line, end.line), lines[end.line]?.slice(0, end.column)]
    .join('\n')
    .slice(start.column)
  const shorten = (code: string): string => code.replace(/\s+/g, ' ').slice(0, 80)
  return `${relative(root, fileName)}:${start.line + 1}:${start.column + 1} ${shorten(original)} => ${shorten(replacement)}`
}
