/**
 * Writes the type declarations of each source file, for tsup to bundle. Given the sources instead, tsup starts a
 * TypeScript compiler for nearly every entry, which takes most of the time of a build. `isolatedDeclarations` in
 * tsconfig.base.json ensures that a file's declarations follow from that file alone, so Oxc needs no compiler.
 */
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'

// tsup bundles this file into each package's configuration, and an `import` would be resolved from that package.
const require = createRequire(import.meta.url)

/** It is beside `src`, so that the declarations find the same dependencies as their sources. */
const output = '.declarations'

/** Returns the path to which `writeDeclarations` writes the declarations of a source file. */
export function declarationsOf(source: string): string {
  return source.replace(/(?<=^|[\\/])src(?=[\\/])/, output).replace(/\.ts$/, '.d.ts')
}

/** Maps the sources of tsup's `entry` option to their declarations. */
export function declarationEntries(entry: Record<string, string>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(entry).map(([name, source]) => [name, declarationsOf(source)]),
  )
}

/** @throws if a file has a syntax error, or an export whose type cannot be read from that file */
export function writeDeclarations(packageFolder: string): void {
  const { isolatedDeclarationSync } = require('oxc-transform') as typeof import('oxc-transform')
  rmSync(join(packageFolder, output), { recursive: true, force: true })
  for (const source of globSync('src/**/*.ts', { cwd: packageFolder })) {
    const file = join(packageFolder, source)
    const { code, errors } = isolatedDeclarationSync(file, readFileSync(file, 'utf8'))
    if (errors.length > 0) {
      const reasons = errors.map(({ codeframe, message }) => codeframe ?? message)
      throw new Error(`Cannot write the declarations of ${file}:\n${reasons.join('\n')}`)
    }
    const target = join(packageFolder, declarationsOf(source))
    mkdirSync(dirname(target), { recursive: true })
    writeFileSync(target, code)
  }
}
