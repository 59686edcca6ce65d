import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { dirname, join } from 'node:path'

/** Modules of a member process, entry point first. */
const modules = [
  'cluster/member-process',
  'cluster/recorded-node',
  'cluster/view-journal',
  'child',
  'member-options',
  '../../tools/test-support/src/test-mode',
]

/**
 * Writes the program of a member process as JavaScript and returns its path. Stripping types at run time
 * takes 30 MiB, which would count as memory of the node.
 */
export function plainProgram(): string {
  // The copy is as deep as the sources, so that imports from other packages stay inside it.
  const directory = join(import.meta.dirname, '../../dist/chaos/src')
  const written = modules.map((name) => {
    const source = readFileSync(join(import.meta.dirname, '..', `${name}.ts`), 'utf8')
    const file = join(directory, `${name}.js`)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, stripTypeScriptTypes(source).replaceAll(".ts'", ".js'"))
    return file
  })
  return written[0] ?? ''
}
