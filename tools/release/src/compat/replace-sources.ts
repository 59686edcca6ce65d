/** Replaces the product's sources in a released checkout with re-exports of the build under test. */
import { writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { readPublicApi } from '../../../check/src/api/public-api.ts'
import type { SourceTree } from '../../../check/src/source-tree.ts'
import { buildFolder } from './install-build.ts'

/** For each source file of the product, the names that it still exports. An entry keeps them all. */
export type PublicNames = ReadonlyMap<string, ReadonlySet<string> | 'entry'>

const commandLine = 'apps/cli/src/main.ts'
const inProcessCommandLine = 'apps/cli/test/in-process.ts'

/**
 * A test may import a public name from the file that declares it, so that file re-exports it too.
 * Nothing else of the released product remains, so no test can pass by running it.
 */
export function replaceSources(release: SourceTree): PublicNames {
  const sources = release.files.filter((file) =>
    /^(packages\/[^/]+|apps\/cli)\/src\/.*\.ts$/.test(file),
  )
  const lines = new Map(sources.map((file) => [file, new Map<string, string>()]))
  const entries = new Map<string, string>()
  const api = readPublicApi(release)
  for (const [index, entry] of api.entries.entries()) {
    const bridge = join(release.root, buildFolder, `entry-${index}.mjs`)
    writeFileSync(bridge, `export * from '${entry.name}'\n`)
    entries.set(relative(release.root, entry.file), `export * from '${bridge}'`)
    // A class behind `export type` is not among these.
    const values = api.checker.getTypeOfSymbol(entry.module)
    for (const { name, symbol } of entry.exports) {
      const file = symbol.valueDeclaration?.getSourceFile().fileName
      if (file === undefined || api.checker.getPropertyOfType(values, name) === undefined) continue
      const line = `export { ${name} as ${symbol.name} } from '${bridge}'`
      lines.get(relative(release.root, file))?.set(symbol.name, line)
    }
  }
  const cli = join(release.root, buildFolder, 'node_modules/@nodosum/cli/dist/main.js')
  entries.set(commandLine, `import '${cli}'`)
  if (release.files.includes(inProcessCommandLine)) {
    // It imports private code, so the released tests run the built executable instead.
    const text = "export { runExecutable as nodosum } from './executable.ts'"
    writeFileSync(join(release.root, inProcessCommandLine), text)
  }
  const names = new Map<string, ReadonlySet<string> | 'entry'>()
  for (const [file, byName] of lines) {
    const entry = entries.get(file)
    writeFileSync(join(release.root, file), entry ?? [...byName.values(), 'export {}'].join('\n'))
    names.set(file, entry === undefined ? new Set(byName.keys()) : 'entry')
  }
  return names
}
