// @module-tag ci
import { isNodosumError, type LogFields, type Logger, silentLogger } from '@nodosum/kernel'
import { type Admit, generateGossipKey, type Node, type NodeOptions } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { settled } from '../../tools/test-support/src/settled.ts'
import {
  aliveOf,
  certificateFor,
  rejection,
  scratch,
  startNode,
  until,
} from '../support/start-nodes.ts'

type Plan = Omit<NodeOptions, 'cluster'>

const withoutB: Admit = ({ nodeId }) => (nodeId === 'b' ? 'b is banned' : null)
const at = (node: Node): string => `127.0.0.1:${node.address.port}`

/** Returns a function that builds the options for the nodes of one cluster. */
async function optionsBuilder(): Promise<(nodeId: string, more?: Plan) => Promise<Plan>> {
  const directory = scratch()
  const gossipKeys = [generateGossipKey()]
  return async (nodeId, more = {}) => ({
    listen: { host: '127.0.0.1', port: 0 },
    identity: await certificateFor(nodeId, directory),
    gossipKeys,
    ...more,
  })
}

/** Lists the codes of an error and of its causes. */
function codesOf(error: unknown): string[] {
  return isNodosumError(error) ? [error.code, ...codesOf(error.cause)] : []
}

describe('a node that a member does not admit', () => {
  it.each(['quic', 'h2'] as const)(
    'is not a member there and gets no connection over %s, and both ends report the reason',
    async (transport) => {
      const plan = await optionsBuilder()
      const open = await startNode(await plan('z', { join: { alone: true } }))
      const discovery = { seeds: [at(open)] }
      const guarded = await startNode(await plan('m', { discovery, admit: withoutB, transport }))
      await settled([open, guarded])
      // z admits it, so it and m learn of each other through gossip.
      const banned = await startNode(await plan('b', { discovery, transport }))
      await until(() => aliveOf(open).join() === 'b,m,z')
      banned.application('work').onRequest(() => 1)
      guarded.application('work').onRequest(() => 1)
      await until(() => open.application('work').nodes().length === 2)

      const detail = (): string =>
        banned.health().checks.find(({ name }) => name === 'transport')?.detail ?? ''
      await until(() => detail().includes('m does not trust this node: ERR_NODOSUM_JOIN_REFUSED'))
      const error = await banned
        .application('work')
        .request('m', 1, { timeoutMs: 3_000 })
        .catch((caught: unknown) => caught)
      expect(codesOf(error)).toContain('ERR_NODOSUM_JOIN_REFUSED')
      const back = await guarded
        .application('work')
        .request('b', 1, { timeoutMs: 3_000 })
        .catch((caught: unknown) => caught)
      expect(codesOf(back)).not.toEqual([])
      expect(guarded.members().map(({ nodeId }) => nodeId)).toEqual(['m', 'z'])
      await until(() => !guarded.metrics().connections.connections.some(({ peer }) => peer === 'b'))
      expect(await open.application('work').request('b', 1)).toBe(1)
      expect(await open.application('work').request('m', 1)).toBe(1)
    },
  )

  it('fails in createNode with the reason if no other member exists', async () => {
    const plan = await optionsBuilder()
    const guarded = await startNode(await plan('m', { join: { alone: true }, admit: withoutB }))
    const error = await rejection(await plan('b', { discovery: { seeds: [at(guarded)] } }))
    expect(error.code).toBe('ERR_NODOSUM_JOIN_REFUSED')
    expect(error.message).toContain('b is banned')
  })

  it('is also rejected if admit throws, which is logged', async () => {
    const plan = await optionsBuilder()
    const lines: LogFields[] = []
    const logger: Logger = {
      ...silentLogger,
      error: (fields) => void lines.push(fields),
      child: () => logger,
    }
    const admit = (): never => {
      throw new Error('no answer')
    }
    const guarded = await startNode(await plan('m', { join: { alone: true }, admit, logger }))
    const error = await rejection(await plan('b', { discovery: { seeds: [at(guarded)] } }))
    expect(error.code).toBe('ERR_NODOSUM_JOIN_REFUSED')
    expect(error.message).toContain('the admission check failed')
    expect(lines[0]).toMatchObject({ event: 'admission.failed', peer_id: 'b' })
  })

  it('is checked by its own member record, such as its tags', async () => {
    const plan = await optionsBuilder()
    const admit: Admit = ({ tags }) => (tags.zone === 'north' ? null : `zone ${tags.zone}`)
    const guarded = await startNode(await plan('m', { join: { alone: true }, admit }))
    const discovery = { seeds: [at(guarded)] }
    const error = await rejection(await plan('b', { discovery, tags: { zone: 'south' } }))
    expect(error.message).toContain('zone south')
    const other = await startNode(await plan('c', { discovery, tags: { zone: 'north' } }))
    await settled([guarded, other])
    other.application('work').onRequest(() => 1)
    await until(() => guarded.application('work').nodes().length === 1)
    expect(await guarded.application('work').request('c', 1)).toBe(1)
  })
})
