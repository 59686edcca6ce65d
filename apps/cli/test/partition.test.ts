// @module-tag isolated
// @module-tag ci
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNode, type Node } from 'nodosum'
import { afterAll, afterEach, expect, test } from 'vitest'

const place = Symbol.for('nodosum.supervisor')
const directory = mkdtempSync(join(tmpdir(), 'nodosum-supervisor-'))
afterAll(() => rmSync(directory, { recursive: true }))
afterEach(() => {
  delete (globalThis as Record<symbol, unknown>)[place]
})

test.each(['quic', 'h2'] as const)(
  'a partition disconnects a node over %s and TCP until it is healed',
  async (transport) => {
    const cut = new Set<string>()
    const begun = new Map<string, () => void>()
    /** Both nodes run in this process, so each gets its own partition when it opens its ports. */
    const partitionOf = (name: string) => ({
      get isActive() {
        return cut.has(name)
      },
      onBegin: (listener: () => void) => {
        begun.set(name, listener)
        return () => begun.delete(name)
      },
    })
    const start = (nodeId: string) => {
      const supervisor = {
        createNode: (options: object, context: object, create: typeof createNode) =>
          create(options as never, context),
        partition: partitionOf(nodeId),
      }
      Object.assign(globalThis, { [place]: supervisor })
      return createNode({
        cluster: 'cut',
        profile: 'development',
        developmentDirectory: directory,
        nodeId,
        transport,
        logLevel: 'silent',
      })
    }
    await using one = await start('one')
    await using two = await start('two')
    const stateSeen = (by: Node, of: string) => () =>
      by.members().find(({ nodeId }) => nodeId === of)?.state
    await expect.poll(stateSeen(one, 'two')).toBe('alive')
    cut.add('two')
    begun.get('two')?.()
    await expect.poll(stateSeen(one, 'two')).toBe('failed')
    await expect.poll(stateSeen(two, 'one')).toBe('failed')
    cut.clear()
    await expect.poll(stateSeen(one, 'two')).toBe('alive')
    await expect.poll(stateSeen(two, 'one')).toBe('alive')
  },
)
