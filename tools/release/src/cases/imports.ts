/** Every entry of every package loads with both `import` and `require`. */
import { deepEqual } from 'node:assert/strict'
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { adapterNames } from '../../../build/src/adapter-entries.ts'
import type { Case } from '../case.ts'
import type { Project } from '../project.ts'
import type { Manifest } from '../workspace-copy.ts'

/** The optional peers that adapters load. Of the others they use only types. */
export const loadedPeers: readonly string[] = [
  '@nestjs/common',
  '@nestjs/core',
  'graphql',
  'graphql-subscriptions',
  'rate-limiter-flexible',
  'socket.io-adapter',
]

/** @param project the project into which all packages are installed */
export function importCase(manifests: readonly Manifest[], project: Project): Case {
  return {
    name: 'every entry loads with import and require',
    run: async () => {
      await project.install(...manifests.map(({ name }) => name), 'zod@4', ...loadedPeers)
      assertOneZod(project)
      await loadEntries(manifests, project)
    },
  }
}

/** The packages share the zod that npm has installed for the application. */
export function assertOneZod({ folder }: Project): void {
  const copies = globSync('**/node_modules/zod/package.json', { cwd: folder })
  deepEqual(copies, [join('node_modules', 'zod', 'package.json')])
}

export async function loadEntries(manifests: readonly Manifest[], project: Project): Promise<void> {
  const entries = manifests
    .flatMap(({ name, exports }) =>
      Object.keys(exports ?? {}).map((entry) => name + entry.slice(1)),
    )
    .flatMap((entry) =>
      entry.endsWith('/*') ? adapterNames.map((name) => entry.replace('*', name)) : entry,
    )
  project.write('entries.cjs', `const entries = ${JSON.stringify(entries)}\n${script}`)
  await project.run('node', 'entries.cjs')
}

const script = `
async function main() {
  for (const entry of entries) {
    const required = Object.keys(require(entry)).join()
    const imported = Object.keys(await import(entry)).join()
    if (imported !== required) throw new Error(entry + ' differs: ' + imported + '; ' + required)
  }
}
main()
`
