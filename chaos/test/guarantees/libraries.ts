import { createRequire } from 'node:module'
import { join } from 'node:path'
import * as store from '@nodosum/store'
import * as nodosum from 'nodosum'
import { buildRelease, lastRelease } from '../../src/releases.ts'

/** The public API of one release. */
export interface Library {
  readonly nodosum: typeof nodosum
  readonly store: typeof store
}

export const workspaceLibrary: Library = { nodosum, store }

/** Loads the build of the last release beside the sources of the workspace. */
export function releasedLibrary(): Library {
  const importer = join(buildRelease(lastRelease), 'packages/nodosum/package.json')
  const load = createRequire(importer)
  return { nodosum: load('nodosum'), store: load('@nodosum/store') }
}
