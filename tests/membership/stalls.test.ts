// @module-tag ci

import { generateGossipKey, type Node } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { settled } from '../../tools/test-support/src/settled.ts'
import { type MemberProcess, ready, startMember } from '../support/member-process.ts'
import { certificateFor, cluster, scratch, startNode, until } from '../support/start-nodes.ts'

interface NodeView {
  readonly changes: readonly string[]
  readonly worstHealth: number
  readonly stalls: number
}

interface Fixture {
  readonly a: Node
  readonly b: Node
  readonly c: MemberProcess
  /** The states of c that a and b observed, in order. */
  readonly verdicts: string[]
  /** Fetches c's own view, once it responds. */
  look(): Promise<NodeView>
  /** Waits until both peers see c as alive. */
  untilThere(): Promise<void>
}

/** Starts two nodes in this process, and c in a child process that can be stalled. */
async function startFixture(): Promise<Fixture> {
  const directory = scratch()
  const key = generateGossipKey()
  const plan = async (nodeId: string): Promise<Parameters<typeof startNode>[0]> => ({
    nodeId,
    listen: { host: '127.0.0.1', port: 0 },
    identity: await certificateFor(nodeId, directory),
    gossipKeys: [key],
  })
  const a = await startNode({ ...(await plan('a')), join: { alone: true } })
  const discovery = { seeds: [`127.0.0.1:${a.address.port}`] }
  const b = await startNode({ ...(await plan('b')), discovery })
  await settled([a, b])
  const c = startMember({ cluster, ...(await plan('c')), discovery }, 'stalling-member.ts')
  await ready(c)
  const isThere = (node: Node): boolean =>
    node.members().some(({ nodeId, state }) => nodeId === 'c' && state === 'alive')
  const untilThere = (): Promise<void> => until(() => isThere(a) && isThere(b), 45_000)
  await untilThere()
  await until(() => a.application('look').nodes().includes('c'))
  const verdicts: string[] = []
  for (const node of [a, b]) {
    node.on('member', ({ kind, member }) => {
      if (member.nodeId === 'c') verdicts.push(kind)
    })
  }
  const look = async (): Promise<NodeView> =>
    (await a
      .application('look')
      .request('c', null, { timeoutMs: 30_000, idempotent: true })) as NodeView
  return { a, b, c, verdicts, look, untilThere }
}

/** Sleeps in real time, because the stall duration is under test. */
function sleepFor(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}

const accusations = (changes: readonly string[]): string[] =>
  changes.filter((change) => /suspect|failed/.test(change))

describe('a stalled node', () => {
  it('blocked or stopped for 3 s, is not declared dead, suspects no peer, and lowers its local health', async () => {
    const { a, c, verdicts, look, untilThere } = await startFixture()
    const { stalls } = await look()
    await a.application('stall').send('c', 2_500, { confirm: 'handled', timeoutMs: 30_000 })
    // A false failure detection would occur now.
    await sleepFor(4_000)
    const blocked = await look()
    expect(blocked.stalls).toBeGreaterThan(stalls)
    expect(blocked.worstHealth).toBeGreaterThan(0)

    c.kill('SIGSTOP')
    await sleepFor(3_000)
    c.kill('SIGCONT')
    await sleepFor(4_000)
    await untilThere()
    const stopped = await look()
    expect(stopped.stalls).toBeGreaterThan(blocked.stalls)
    expect(verdicts).not.toContain('failed')
    expect(accusations(stopped.changes)).toEqual([])
    expect(a.metrics().connections.counters.stalled).toBe(0)
  })

  it('stalled for 5 s, may be declared dead, rejoins as the same process, and suspects no peer', async () => {
    const { a, c, look, untilThere } = await startFixture()
    const bootId = (): string | undefined =>
      a.members().find(({ nodeId }) => nodeId === 'c')?.bootId
    const before = bootId()
    c.kill('SIGSTOP')
    await sleepFor(5_000)
    c.kill('SIGCONT')
    await untilThere()
    await sleepFor(3_000)
    const sight = await look()
    expect(accusations(sight.changes)).toEqual([])
    expect(sight.stalls).toBeGreaterThan(0)
    expect(bootId()).toBe(before)
    expect(a.metrics().connections.counters.stalled).toBe(0)
  })
})
