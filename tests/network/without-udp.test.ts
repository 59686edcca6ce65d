// @module-tag ci
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { generateGossipKey, type NodeOptions } from 'nodosum'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  requireAbilities,
  requireNamespaces,
} from '../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'
import { certificateFor, cluster, scratch, until } from '../support/start-nodes.ts'

interface NodeView {
  readonly states: Readonly<Record<string, string>>
  readonly health: { readonly status: string; readonly detail: string }
  readonly keys: readonly string[]
  readonly detours: { readonly sent: number; readonly received: number; introductions: number }
}

/** Nodes in a separate network namespace. */
interface IsolatedNetwork {
  /** Resolves with the command's result or error code. */
  run(command: string): Promise<unknown>
  look(id: string): Promise<NodeView>
  /** Changes that nodes have seen, as `a: b suspect`. */
  changes(): string[]
}

const portOf = (at: number): number => 7_001 + at

async function startIsolatedNetwork(
  keys: readonly string[],
  layers: NodeOptions['layers'] = {},
): Promise<IsolatedNetwork> {
  requireNamespaces('network')
  const directory = scratch()
  const plans: NodeOptions[] = await Promise.all(
    keys.map(async (key, at) => ({
      cluster,
      nodeId: 'abcd'[at] as string,
      identity: await certificateFor('abcd'[at] as string, directory),
      listen: { host: '127.0.0.1', port: portOf(at) },
      gossipKeys: [key],
      discovery: { seeds: [`127.0.0.1:${portOf(0)}`] },
      join: { alone: at === 0, timeoutMs: 20_000 },
      layers,
    })),
  )
  const program = join(import.meta.dirname, './without-udp.ts')
  const child = spawn(
    'unshare',
    [
      ...['--map-root-user', '--net', '--', process.execPath],
      ...[...packageFlags, program, JSON.stringify(plans)],
    ],
    { stdio: ['pipe', 'pipe', 'inherit'] },
  )
  onTestFinished(() => void child.kill('SIGKILL'))
  const facts: Record<string, unknown>[] = []
  let rest = ''
  child.stdout.on('data', (chunk: Buffer) => {
    const lines = (rest + chunk.toString()).split('\n')
    rest = lines.pop() ?? ''
    facts.push(...lines.map((line) => JSON.parse(line) as Record<string, unknown>))
  })
  await until(() => facts.some((fact) => fact.ready === true))
  const run = async (command: string): Promise<unknown> => {
    const before = facts.length
    child.stdin.write(`${command}\n`)
    const isAnswer = (fact: Record<string, unknown>): boolean => fact.done === command
    await until(() => facts.slice(before).some(isAnswer), 40_000)
    const answer = facts.slice(before).find(isAnswer)
    return answer?.error ?? answer?.result
  }
  return {
    run,
    look: async (id) => (await run(`look ${id}`)) as NodeView,
    changes: () =>
      facts.flatMap(({ at, kind, nodeId }) =>
        at === undefined ? [] : [`${at}: ${nodeId} ${kind}`],
      ),
  }
}

/** Waits until a node's view matches. On timeout, reports the last view. */
async function expectView(
  network: IsolatedNetwork,
  id: string,
  matches: (view: NodeView) => boolean,
): Promise<NodeView> {
  const untilMs = Date.now() + 40_000
  for (;;) {
    const view = await network.look(id)
    if (matches(view)) return view
    if (Date.now() > untilMs) {
      throw new Error(`${id} sees ${JSON.stringify(view)} after ${network.changes().join('; ')}`)
    }
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
}

const usesFallbackTo =
  (...others: readonly string[]) =>
  ({ health }: NodeView): boolean => {
    const listed = /gossip uses the connections to ([^;]+)/.exec(health.detail)?.[1]?.split(', ')
    return health.status === 'degraded' && others.every((other) => listed?.includes(other))
  }

const isAlive =
  (...others: readonly string[]) =>
  ({ states }: NodeView): boolean =>
    others.every((other) => states[other] === 'alive')

describe('when UDP is blocked', () => {
  it('nodes join over TCP, report the fallback, and return to UDP once it works', async () => {
    const key = generateGossipKey()
    const network = await startIsolatedNetwork([key, key, key])
    expect(await network.run('cut')).toBe(null)
    for (const at of [0, 1, 2]) expect(await network.run(`start ${at}`)).toBe('abc'[at])
    for (const id of ['a', 'b', 'c']) await expectView(network, id, isAlive('a', 'b', 'c'))
    expect(await network.run('ask b c')).toBe('tea')
    await expectView(network, 'a', usesFallbackTo('b', 'c'))
    await expectView(network, 'b', usesFallbackTo('a', 'c'))

    expect(await network.run('let')).toBe(null)
    for (const id of ['a', 'b', 'c']) {
      await expectView(network, id, ({ health }) => health.status === 'ok')
    }
    expect(network.changes().filter((change) => change.endsWith('failed'))).toEqual([])
  })

  it('in one direction only, both ends detect it and no node is declared dead', async () => {
    const key = generateGossipKey()
    const network = await startIsolatedNetwork([key, key])
    await network.run('start 0 h2')
    await network.run('start 1 h2')
    await expectView(network, 'a', isAlive('b'))
    await network.run(`cut ${portOf(1)}`)
    const { detours } = await expectView(network, 'a', usesFallbackTo('b'))
    await expectView(network, 'b', usesFallbackTo('a'))
    await expectView(network, 'a', (view) => view.detours.sent > detours.sent + 20)
    expect(network.changes().filter((change) => change.endsWith('failed'))).toEqual([])
  })

  it('at runtime, QUIC connections fall back to TCP, and lost members rejoin', async () => {
    requireAbilities('binding of QUIC')
    const key = generateGossipKey()
    const network = await startIsolatedNetwork([key, key, key])
    for (const at of [0, 1, 2]) await network.run(`start ${at}`)
    for (const id of ['a', 'b', 'c']) await expectView(network, id, isAlive('a', 'b', 'c'))
    expect(await network.run('ask a b')).toBe('tea')
    await network.run('cut')
    await expectView(network, 'a', usesFallbackTo('b', 'c'))
    for (const id of ['a', 'b', 'c']) await expectView(network, id, isAlive('a', 'b', 'c'))
    expect(await network.run('ask a b')).toBe('tea')
  })

  it('between two nodes only, both report it although a third relays their probes', async () => {
    const key = generateGossipKey()
    const network = await startIsolatedNetwork([key, key, key])
    for (const at of [0, 1, 2]) await network.run(`start ${at}`)
    for (const id of ['a', 'b', 'c']) await expectView(network, id, isAlive('a', 'b', 'c'))
    expect(await network.run('ask a b')).toBe('tea')
    expect(await network.run(`separate ${portOf(0)} ${portOf(1)}`)).toBe(null)
    await expectView(network, 'a', usesFallbackTo('b'))
    await expectView(network, 'b', usesFallbackTo('a'))
    expect(await network.run('ask a b')).toBe('tea')
  })
})

describe('when connections work but gossip is blocked', () => {
  it('a node with traffic is not suspected, but a silent one is', async () => {
    requireAbilities('binding of QUIC')
    const key = generateGossipKey()
    const membership = { probePeriodMs: 400, probeTimeoutMs: 100, watchPeriodMs: 400 }
    const network = await startIsolatedNetwork([key, key], { membership })
    // With QUIC only, gossip uses no connection.
    for (const at of [0, 1]) await network.run(`start ${at} quic`)
    for (const id of ['a', 'b']) await expectView(network, id, isAlive('a', 'b'))
    expect(await network.run('ask a b')).toBe('tea')
    await network.run('chat a b')
    expect(await network.run('deafen')).toBe(null)
    // More than ten probes of each fail.
    await network.run('wait 5000')
    expect(network.changes().filter((change) => /suspect|failed/.test(change))).toEqual([])
    await network.run('rest')
    await expectView(network, 'a', ({ states }) => states.b !== 'alive')
    await expectView(network, 'b', ({ states }) => states.a !== 'alive')
  })
})

describe('a node with outdated gossip keys', () => {
  it('fetches the current keys over TCP with its certificate, and joins', async () => {
    const key = generateGossipKey()
    const network = await startIsolatedNetwork([key, key])
    await network.run('start 0')
    const present = await network.run('rotate a')
    expect(await network.run('start 1')).toBe('b')
    await expectView(network, 'a', isAlive('b'))
    expect((await network.look('b')).keys).toEqual([present])
    expect((await network.look('b')).detours.introductions).toBe(1)
  })
})
