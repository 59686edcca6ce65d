// @module-tag ci
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { traceSyncs } from '../../tools/test-support/src/trace-syncs.ts'
import { scratch } from '../support/start-nodes.ts'

describe('a vote', () => {
  it('is synced to disk before the voter responds, also after a restart', async () => {
    const directory = scratch()
    const markers = Array.from({ length: 12 }, (_, index) => `marker-${index}-end`)
    const program = join(import.meta.dirname, './durable-voter.ts')
    const found = await traceSyncs(join(directory, 'votes.db'), [program, directory, ...markers])
    expect(found).toEqual(Object.fromEntries(markers.map((marker) => [marker, 'synced'])))
  })
})
