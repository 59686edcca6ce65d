// @module-tag ci
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { traceSyncs } from '../../tools/test-support/src/trace-syncs.ts'
import { scratch } from '../support/start-nodes.ts'

describe('an at-least-once message', () => {
  it('is synced to disk before send resolves, also after a restart', async () => {
    const directory = scratch()
    const markers = Array.from({ length: 24 }, (_, index) => `marker-${index}-end`)
    const program = join(import.meta.dirname, './durable-sender.ts')
    const found = await traceSyncs(join(directory, 'messages.db'), [program, directory, ...markers])
    expect(found).toEqual(Object.fromEntries(markers.map((marker) => [marker, 'synced'])))
  })
})
