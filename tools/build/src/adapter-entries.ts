/** `nodosum` offers each entry of `@nodosum/adapters` as `nodosum/adapters/<entry>`. */
import { readFileSync } from 'node:fs'

const { exports, peerDependenciesMeta } = JSON.parse(
  readFileSync(new URL('../../../packages/adapters/package.json', import.meta.url), 'utf8'),
) as {
  exports: Record<string, { 'nodosum-source': string }>
  peerDependenciesMeta: Record<string, object>
}

export const adapterNames: readonly string[] = Object.keys(exports).map((entry) => entry.slice(2))

/** Output name to source file. */
export const adapterEntries: Record<string, string> = Object.fromEntries(
  Object.entries(exports).map(([entry, targets]) => [
    entry.replace('./', 'adapters-'),
    targets['nodosum-source'].replace('.', 'packages/adapters'),
  ]),
)

/** The libraries that users of an adapter install themselves, in the form of `peerDependenciesMeta`. */
export const adapterPeers: Record<string, object> = peerDependenciesMeta
