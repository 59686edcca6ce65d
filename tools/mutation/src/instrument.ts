/** Bundles an area's tests with sources in which each mutant can be switched on at run time. */
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import { build, type Plugin } from 'esbuild'
import { type Area, root } from './area.ts'

export interface Mutant {
  readonly id: string
  /** `file:line:column original => replacement` */
  readonly description: string
}

interface SourceFile {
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

export async function instrument(area: Area, outfile: string): Promise<Mutant[]> {
  const sources = expand(area.sources).map((name) => ({
    name,
    content: readFileSync(name, 'utf8'),
  }))
  const { files, mutants } = await runStryker(sources)
  const imports = [join(root, 'tools/check/src/reject-bare-patterns.ts'), ...expand(area.tests)]
  await build({
    stdin: {
      contents: imports.map((file) => `import ${JSON.stringify(file)}`).join('\n'),
      resolveDir: root,
    },
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    conditions: ['nodosum-source'],
    // The packages declare `sideEffects: false`, which would drop their test files.
    ignoreAnnotations: true,
    keepNames: true,
    banner: {
      js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url)",
    },
    plugins: [substitute(files)],
  })
  return sources.flatMap(({ name, content }) =>
    mutants
      .filter(({ fileName, status }) => fileName === name && status !== 'Ignored')
      .map((mutant) => ({ id: mutant.id, description: describe(mutant, content) })),
  )
}

function expand(patterns: readonly string[]): string[] {
  return patterns.flatMap((pattern) => {
    const files = globSync(pattern, { cwd: root })
    if (files.length === 0) throw new Error(`No file matches ${pattern}`)
    return files.sort().map((file) => join(root, file))
  })
}

async function runStryker(
  sources: readonly SourceFile[],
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
    sources.map((source) => ({ ...source, mutate: true })),
    { plugins: null, ignorers: [], excludedMutations: ['StringLiteral'] },
  )
}

function substitute(files: readonly SourceFile[]): Plugin {
  return {
    name: 'mutants',
    setup(bundler) {
      bundler.onResolve({ filter: /^vitest$/ }, () => ({
        path: import.meta.resolve('./test-api.ts'),
        external: true,
      }))
      bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const file = files.find(({ name }) => name === path)
        return file && { contents: file.content, loader: 'ts' }
      })
    },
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
