import { createRequire } from 'node:module'
import { join } from 'node:path'
import * as store from '@nodosum/store'
import * as nodosum from 'nodosum'
import * as state from 'nodosum/state'
import * as rateLimit from '../../../packages/adapters/src/express-rate-limit.ts'
import {
  buildRelease,
  releasesFrom,
  secondRelease,
  sixthRelease,
  thirdRelease,
} from '../../src/releases.ts'

/** The public API of one release. */
export interface Library {
  readonly nodosum: typeof nodosum
  readonly store: typeof store
  /** Null in the second release, which also lacks topics, middleware and the `away` notice of broadcasts. */
  readonly state: typeof state | null
  readonly rateLimit: typeof rateLimit | null
  /** Whether it has `job()`, with results, progress and steps. */
  readonly hasJob: boolean
  readonly hasHubs: boolean
}

export const workspaceLibrary: Library = {
  nodosum,
  store,
  state,
  rateLimit,
  hasJob: true,
  hasHubs: true,
}

/** Loads the build of a release beside the sources of the workspace. */
export function releasedLibrary(commit: string): Library {
  const importer = join(buildRelease(commit), 'packages/nodosum/package.json')
  const load = createRequire(importer)
  return {
    nodosum: load('nodosum'),
    store: load('@nodosum/store'),
    state: commit === secondRelease ? null : load('nodosum/state'),
    // The facade does not depend on the adapters, so their name does not resolve from there.
    rateLimit: commit === secondRelease ? null : load('../adapters/src/express-rate-limit.ts'),
    hasJob: commit !== secondRelease && commit !== thirdRelease,
    hasHubs: commit !== sixthRelease && releasesFrom(sixthRelease).includes(commit),
  }
}

export const isSecondRelease = ({ state }: Library): boolean => state === null
