import { createRequire } from 'node:module'
import { join } from 'node:path'
import * as store from '@nodosum/store'
import * as nodosum from 'nodosum'
import * as state from 'nodosum/state'
import * as rateLimit from '../../../packages/adapters/src/express-rate-limit.ts'
import { buildRelease } from '../../src/releases.ts'

/** The public API of the workspace or of the last release. */
export interface Library {
  readonly nodosum: typeof nodosum
  readonly store: typeof store
  readonly state: typeof state
  readonly rateLimit: typeof rateLimit
}

export const workspaceLibrary: Library = { nodosum, store, state, rateLimit }

/** Loads the build of the last release beside the sources of the workspace. */
export function releasedLibrary(): Library {
  const load = createRequire(join(buildRelease(), 'packages/nodosum/package.json'))
  // The facade does not depend on the adapters, so their name does not resolve from there.
  const releasedRateLimit = load('../adapters/src/express-rate-limit.ts')
  return {
    nodosum: load('nodosum'),
    store: load('@nodosum/store'),
    state: load('nodosum/state'),
    rateLimit: releasedRateLimit,
  }
}
