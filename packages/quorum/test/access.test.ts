import { type ControlCaller, NodosumError } from '@nodosum/kernel'
import type { ControlAccess } from '@nodosum/kernel/internal'
import { expect, it, onTestFinished } from 'vitest'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { openQuorum, type QuorumOptions } from '../src/index.ts'
import { voterSetResponse } from '../src/voters/messages.ts'

const denied = { code: 'ERR_NODOSUM_ACL_DENIED' }
const patiently = { timeout: patienceMs, interval: 10 }

/** Starts the voters a, b and c, the node ops with all rights, and the node web, which has no rules itself. */
async function start(options: Partial<QuorumOptions> = {}) {
  const handlers = new Map<string, (payload: unknown, caller: ControlCaller) => unknown>()
  const entitled = new Set(['ops'])
  const allows = (_: string, { from }: ControlCaller): boolean => entitled.has(from)
  const access: ControlAccess = {
    restricts: () => true,
    allows,
    allowsSend: allows,
    showsPayloads: () => true,
    authorizeServing: () => null,
    authorizeControl: (action, caller) =>
      allows(action, caller)
        ? null
        : new NodosumError('ERR_NODOSUM_ACL_DENIED', `may not ${action}`),
  }
  const send = async (from: string, to: string, payload: unknown): Promise<unknown[]> => {
    const handler = handlers.get(to)
    if (handler === undefined) throw new Error('unreachable')
    return (await handler(payload, { from })) as unknown[]
  }
  const open = async (nodeId: string, hasRules = true) => {
    const quorum = await openQuorum({
      nodeId,
      voters: ['a', 'b', 'c'],
      channel: {
        request: (to, payload) => send(nodeId, to, payload),
        trySend: () => 'accepted',
        onRequest: (handler) => handlers.set(nodeId, handler),
        onMessage: () => {},
      },
      others: () => [...handlers.keys()].filter((name) => name !== nodeId),
      options: { attemptMs: 20, timeoutMs: 10_000, leaseMs: 60_000, ...options },
      isFirstEpoch: async () => true,
      ...(hasRules && { access }),
    })
    onTestFinished(() => quorum.close())
    return quorum
  }
  const [a, b, c, ops, web] = await Promise.all([
    open('a'),
    open('b'),
    open('c'),
    open('ops'),
    open('web', false),
  ])
  await ops.register('flags').compareAndSet(0, 'on')
  await expect
    .poll(() => [a, b, c].every((one) => one.snapshot().vote?.isReady), patiently)
    .toBe(true)
  return { a, c, ops, web, open, send, handlers, entitled }
}

it('denies the raw requests of a member without rights, and ignores its voter set', async () => {
  const { a, ops, send } = await start()
  const compare = (epoch: number) => ({
    kind: 'compare',
    electorate: { epoch, voters: { web: 'disk' }, former: null },
  })
  const { epoch } = voterSetResponse.parse((await send('web', 'a', [compare(0)]))[0]).electorate
  const write = {
    kind: 'accept',
    epoch,
    ballot: { round: 999, by: 'web', step: 0 },
    version: 9,
    value: null,
    writers: [],
  }
  const keys = ['voters', 'floor/locks', 'lock/x', 'register/flags', 'register/nodosum.schedule/x']
  const requests = [
    ...keys.flatMap((key) => [
      { ...write, key },
      { ...write, key, isHousekeeping: true },
    ]),
    { kind: 'recover', epoch: epoch + 500_000 },
    { kind: 'keys', epoch, from: 0 },
    { kind: 'delete', epoch, tombstones: [] },
  ]
  expect(await send('web', 'a', requests)).toMatchObject(requests.map(() => denied))
  for (const to of ['a', 'ops']) await send('web', to, [compare(epoch + 1)])
  for (const node of [a, ops]) expect(node.snapshot().voters).toEqual(['a', 'b', 'c'])
})

it('lets voters without rights collect locks and readmit a voter, but not lock or change the voters', async () => {
  const { a, c, ops, open } = await start({ releasedKept: 0 })
  await (await ops.lock('invoices')).release()
  await expect.poll(() => a.snapshot().vote?.registers, patiently).toBe(1)
  await c.close()
  const restarted = await open('c', false)
  await expect.poll(() => restarted.snapshot().vote?.isReady, patiently).toBe(true)
  await expect(restarted.lock('invoices')).rejects.toMatchObject(denied)
  await expect(restarted.changeVoters(['c'])).rejects.toMatchObject(denied)
})

it('finds the new voters through an ordinary member when all known ones are gone', async () => {
  const { ops, open, handlers, entitled } = await start()
  await ops.changeVoters(['web'])
  for (const name of ['a', 'b', 'c', 'ops']) handlers.delete(name)
  entitled.add('late')
  expect(await (await open('late')).register('flags').get()).toMatchObject({ value: 'on' })
})

it('ends a lease when the voters deny its renewal', async () => {
  const { web, entitled } = await start({ leaseMs: 4_500 })
  entitled.add('web')
  const { signal } = await web.lock('invoices')
  entitled.delete('web')
  await expect.poll(() => signal.aborted, patiently).toBe(true)
  expect(String(signal.reason)).toContain('may not useLocks')
})
