/**
 * Run in the facade's folder after tsup. Makes each entry of `@nodosum/adapters` available as `nodosum/adapters/<entry>`.
 *
 * These are plain re-exports, so Node's own error names the package if it is missing. A message of ours would need
 * top-level `await`, which breaks `require`, or `require` in an ES module, with which tsx loads a second Nodosum.
 */
import { writeFileSync } from 'node:fs'
import { adapterNames } from './adapter-entries.ts'

for (const name of adapterNames) {
  for (const extension of ['js', 'd.ts'])
    writeFileSync(
      `dist/adapters-${name}.${extension}`,
      `export * from '@nodosum/adapters/${name}'\n`,
    )
}
