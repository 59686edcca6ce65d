/** The guarantees of Nodosum. Each entry runs in every set-up of `setups.ts` to which it applies. */
import { setImmediate } from 'node:timers/promises'
import { inspect, isDeepStrictEqual } from 'node:util'
import * as nodosum from 'nodosum'
import { expect, vi } from 'vitest'
import { z } from 'zod'
import { secondRelease } from '../../src/releases.ts'
import { accessGuarantees } from './access-guarantees.ts'
import { contractsOf } from './application.ts'
import { delay, fastForward, until } from './clock.ts'
import { handlerSlots } from './cluster.ts'
import { each } from './each.ts'
import { type Guarantee, needsStore } from './guarantee.ts'
import { healthGuarantees } from './health-guarantees.ts'
import { jobGuarantees } from './job-guarantees.ts'
import { isSecondRelease } from './libraries.ts'
import { lockGuarantees } from './lock-guarantees.ts'
import { offerCalls } from './offer-calls.ts'
import { rateLimitGuarantees } from './rate-limit-guarantees.ts'
import { requestId } from './request-ids.ts'
import { codeOf, type Scene } from './scene.ts'
import { hasMiddleware, hasSecret, type Setup } from './setups.ts'
import { stateGuarantees } from './state-guarantees.ts'
import { topicGuarantees } from './topic-guarantees.ts'

export const { shop, vault } = contractsOf(nodosum)

const anyJob = () => nodosum.message({ payload: z.any(), guarantee: 'at-least-once' })
/** A release that had another method, and accepted more payloads. */
const earlierShop = nodosum.contract('shop', { enqueue: anyJob(), removed: anyJob() })

/** The second release lacks the protections against overload. */
const receiverShedsLoad = ({ release, path }: Setup): boolean =>
  release !== secondRelease || path === 'same node'

const hasJobQueues = ({ release }: Setup): boolean => release !== secondRelease

const hasOnlyCurrentNodes = ({ history }: Setup): boolean => history !== 'mixed releases'

/** A guest process connects directly, and its real clock must not be hours behind the virtual one. */
const canHostGuestProcess = ({ history, path }: Setup): boolean =>
  history === 'fresh' && (path === 'QUIC' || path === 'HTTP/2')

export const guarantees = [
  {
    name: 'a request is answered or fails with a code, and runs at most once',
    async check(scene) {
      const { node, to, journal } = scene
      await each(scene.newIds(20), async (id) => {
        const reply = await scene.attempt(node.request(shop.ask, { id }, { to }))
        if (reply !== undefined)
          expect(journal.runs(id)).toMatchObject([{ node: to, order: reply }])
        scene.audit(() => expect(journal.runs(id).length).toBeLessThan(2))
      })
    },
  },
  {
    name: 'accepted messages are handled once and in order, or reported',
    async check(scene) {
      const { node, to, journal, sender } = scene
      const accepted = new Map<string, string>()
      for (const id of scene.newIds(30)) {
        const messageId = await scene.attempt(node.send(shop.tell, { id }, { to }))
        if (messageId !== undefined) accepted.set(id, messageId)
        else scene.audit(() => expect(journal.runs(id)).toEqual([]))
      }
      const isReported = (messageId: string): boolean =>
        scene.isRestarting && sender.undelivered.some((one) => one.messageId === messageId)
      await until('each message is handled or reported', () =>
        [...accepted].every(
          ([id, messageId]) => journal.runs(id).length > 0 || isReported(messageId),
        ),
      )
      scene.audit(() => {
        for (const id of accepted.keys()) expect(journal.runs(id).length).toBeLessThan(2)
        const orders = [...accepted.keys()].flatMap((id) =>
          journal.runs(id).map((run) => run.order),
        )
        expect(orders).toEqual(orders.toSorted((a, b) => a - b))
      })
    },
  },
  {
    name: 'a broadcast reaches every member once',
    async check(scene) {
      const { node, journal, sender } = scene
      const id = scene.newId()
      const members = membersOf(scene)
      const reportedBefore = sender.undelivered.length
      const outcomes = await scene.attempt(node.broadcast(shop.tell, { id }, { includeSelf: true }))
      if (outcomes === undefined) return
      expect([...outcomes.keys()].sort()).toEqual(members)
      const isReported = (member: string): boolean =>
        scene.isRestarting &&
        sender.undelivered.slice(reportedBefore).some(({ to }) => to === member)
      await each([...outcomes], async ([member, outcome]) => {
        if (outcome.status !== 'accepted') return scene.excuse(outcome.error)
        const isHandled = (): boolean => journal.finishedOn(id).includes(member)
        await until(`${member} has the broadcast`, () => isHandled() || isReported(member))
      })
      scene.audit(() =>
        expect(journal.finishedOn(id)).toEqual([...new Set(journal.finishedOn(id))]),
      )
    },
  },
  {
    name: 'an at-least-once message survives a failing handler',
    rejection: needsStore,
    async check(scene) {
      const { node, to, journal } = scene
      const id = scene.newId()
      if (!(await scene.attempt(node.send(shop.enqueue, { id, failures: 1 }, { to })))) return
      await until('the message is handled', () => journal.finishedOn(id).includes(to))
    },
  },
  {
    name: 'a header from outgoing middleware reaches every attempt of a job',
    appliesTo: hasMiddleware,
    rejection: needsStore,
    async check(scene) {
      const { node, to, journal } = scene
      const id = scene.newId()
      await requestId.run(id, () => node.send(shop.enqueue, { id, failures: 1 }, { to }))
      await until('the job is handled', () => journal.finishedOn(id).includes(to))
      expect(new Set(journal.runs(id).map(({ value }) => value))).toEqual(new Set([id]))
    },
  },
  {
    name: 'an at-least-once broadcast reaches each member at the time of the call',
    rejection: needsStore,
    async check(scene) {
      const { node, journal } = scene
      const id = scene.newId()
      const members = membersOf(scene)
      // Without a store, only a call that asks for the guarantee itself is rejected.
      const guarantee = scene.cluster.setup.store === 'no store' ? 'at-least-once' : undefined
      const options = { includeSelf: true, guarantee } as const
      const call = node.broadcast(shop.enqueue, { id, failures: 1 }, options)
      if (!(await scene.attempt(call))) return
      await until(`${members} have handled it`, () => includesAll(journal.finishedOn(id), members))
    },
  },
  {
    name: 'requests with one idempotency key run once and get the same reply',
    async check(scene) {
      const { node, to, journal } = scene
      const id = scene.newId()
      const ask = () => scene.attempt(node.request(shop.ask, { id }, { to, idempotencyKey: id }))
      const replies = [...(await Promise.all([ask(), ask()])), await ask()]
      // A node forgets the keys of requests when it restarts.
      const processes = new Set(journal.runs(id).map(({ process }) => process))
      expect(journal.runs(id)).toHaveLength(processes.size)
      const orders = journal.runs(id).map(({ order }) => order)
      for (const reply of replies) if (reply !== undefined) expect(orders).toContain(reply)
    },
  },
  {
    name: 'at-least-once messages with one idempotency key are handled once',
    rejection: needsStore,
    async check(scene) {
      const { node, to, journal } = scene
      const id = scene.newId()
      const send = () => scene.attempt(node.send(shop.enqueue, { id }, { to, idempotencyKey: id }))
      if (!(await Promise.all([send(), send()])).some(Boolean)) return
      await until('the message is handled', () => journal.finishedOn(id).length > 0)
      await send()
      scene.audit(() => expect(journal.finishedOn(id)).toEqual([to]))
    },
  },
  {
    name: 'a stream arrives whole and in order, or fails with a code',
    async check(scene) {
      const items = Array.from({ length: 200 }, (_, index) => index)
      const stream = scene.node.stream(shop.repeat, { id: scene.newId(), items }, { to: scene.to })
      const received: unknown[] = []
      const isWhole = await scene.attempt(collect(stream, received))
      expect(received).toEqual(isWhole ? items : items.slice(0, received.length))
    },
  },
  {
    name: 'an atomic broadcast is handled by all members or by none',
    rejection: ({ store }) =>
      store === 'no store'
        ? { code: 'ERR_NODOSUM_TX_ABORTED', details: { reason: 'ERR_NODOSUM_CONFIG_INVALID' } }
        : null,
    async check(scene) {
      const { journal } = scene
      // The call selects its members a few microtasks later, after validation. The virtual clock fires the
      // timers of a tick together, so in a timer's turn the sender could begin to drain in between.
      if (scene.isRestarting) await setImmediate()
      await each(scene.newIds(5), async (id) => {
        const members = membersOf(scene)
        if (await isCommitted(scene, id)) {
          await until(`${members} have handled it`, () =>
            includesAll(journal.finishedOn(id), members),
          ).catch((cause) => {
            const stores = scene.cluster.processes.map(({ node }) => node.metrics().stored)
            throw new Error(inspect({ runs: journal.runs(id), stores }, { depth: 4 }), { cause })
          })
        } else scene.audit(() => expect(journal.runs(id)).toEqual([]))
      })
    },
  },
  {
    name: 'values arrive unchanged, and bytes as a Buffer',
    async check(scene) {
      const { node, to, journal } = scene
      // The second release does not promise a Buffer.
      const self = node.id
      await each(samples, async ([sent, expected]) => {
        const reply = await scene.attempt(node.request(shop.echo, sent, { to }))
        if (reply !== undefined) expectSame(reply, expected)

        const items: unknown[] = []
        const stream = node.stream(shop.repeat, { id: scene.newId(), items: [sent] }, { to })
        if (await scene.attempt(collect(stream, items))) expectSame(items, [expected])

        const id = scene.newId()
        const isOld = isSecondRelease(scene.cluster.receiver.library)
        const options = { to: isOld ? self : to, confirm: 'handled' } as const
        if (await scene.attempt(node.send(shop.show, { id, value: sent }, options))) {
          expectSame(journal.runs(id)[0]?.value, expected)
        }
      })
    },
  },
  {
    name: 'a call runs only if the access rules allow it',
    async check(scene) {
      const { node, to, journal } = scene
      const calls = [
        (id: string) => node.request(vault.ask, { id }, { to }),
        (id: string) => node.send(vault.tell, { id }, { to, confirm: 'handled' }),
        (id: string) => collect(node.stream(vault.repeat, { id, items: [] }, { to }), []),
      ]
      await each(calls, async (call) => {
        const id = scene.newId()
        if (scene.cluster.setup.access === 'no rules')
          return void (await scene.attempt<unknown>(call(id)))
        const error = await call(id).then(
          () => new Error('the call was allowed'),
          (cause) => cause,
        )
        if (codeOf(error) !== 'ERR_NODOSUM_ACL_DENIED') scene.excuse(error)
        scene.audit(() => expect(journal.runs(id)).toEqual([]))
      })
    },
  },
  {
    name: 'if a stalled member misses a broadcast, the sender gets undelivered and the member away',
    isDisruptive: true,
    async check(scene) {
      const { node, to, journal, sender } = scene
      const { receiver } = scene.cluster
      const [gate, ids] = [scene.newId(), scene.newIds(200)]
      const [reportedBefore, awayBefore] = [sender.undelivered.length, receiver.awayCount]
      const unblock = journal.block(gate, to)
      const options = { includeSelf: to === node.id, timeoutMs: 200 }
      const missed = () => ids.filter((id) => !journal.finishedOn(id).includes(to)).length
      const reported = () =>
        sender.undelivered.slice(reportedBefore).filter((one) => one.to === to).length
      try {
        for (const id of ids) await node.broadcast(shop.tell, { id, gate, padding }, options)
        await until('the sender has emitted undelivered', () => reported() > 0)
      } finally {
        unblock()
      }
      await until('each broadcast is handled or reported', () => missed() === reported())
      if (isSecondRelease(receiver.library)) return
      await until(`${to} has emitted away`, () => receiver.awayCount > awayBefore)
    },
  },
  {
    name: 'anyNode() sends few requests, messages and streams to a slow node',
    appliesTo: (setup) => setup.size !== '1 node' && receiverShedsLoad(setup),
    isDisruptive: true,
    async check(scene) {
      const { node, journal, processes } = scene
      const job = { queryMs: 100, slowNode: scene.to }
      const calls = {
        requests: (id: string) => node.request(shop.ask, { id, ...job }),
        messages: (id: string) => node.send(shop.tell, { id, ...job }, { confirm: 'handled' }),
        streams: (id: string) => collect(node.stream(shop.repeat, { id, ...job, items: [] }), []),
      }
      // Half of what the other nodes can handle.
      const pace = { count: 60, everyMs: (2 * job.queryMs) / (processes.length - 1) }
      for (const [kind, call] of Object.entries(calls)) {
        const outcomes = await offerCalls(scene, pace, call)
        expect(outcomes.filter(({ code }) => code !== null)).toEqual([])
        const slow = outcomes.filter(({ id }) => journal.finishedOn(id).includes(job.slowNode))
        expect(slow.length, `${kind} on the slow node`).toBeLessThan(
          (0.6 * pace.count) / processes.length,
        )
      }
    },
  },
  {
    name: 'no handler starts for a request whose caller timed out long before',
    appliesTo: receiverShedsLoad,
    isDisruptive: true,
    async check(scene) {
      const { node, to, journal } = scene
      // The event loop blocks at each stage of the request's route in turn.
      for (let turns = 0; turns < 4; turns++) {
        await node.request(shop.echo, null, { to })
        await delay(10)
        const [id, sentMs] = [scene.newId(), Date.now()]
        const outcome = node.request(shop.ask, { id }, { to, timeoutMs: 300 }).catch(codeOf)
        for (let turn = 0; turn < turns; turn++) await setImmediate()
        vi.advanceTimersByTime(2_000)
        await outcome
        scene.audit(() =>
          expect(journal.runs(id).filter(({ startedMs }) => startedMs > sentMs + 1_000)).toEqual(
            [],
          ),
        )
      }
    },
  },
  {
    name: 'under overload a request is answered or rejected with OVERLOAD, and the node recovers',
    appliesTo: receiverShedsLoad,
    isDisruptive: true,
    async check(scene) {
      const { node, to, journal } = scene
      const queryMs = 200
      const ask = (id: string) => node.request(shop.ask, { id, queryMs }, { to, timeoutMs: 5_000 })
      const peak = await offerCalls(scene, { count: 90, everyMs: queryMs / 3 }, ask)
      const rejected = peak.filter(({ code }) => code !== null)
      expect(new Set(rejected.map(({ code }) => code))).toEqual(new Set(['ERR_NODOSUM_OVERLOAD']))
      expect(peak.length - rejected.length, 'answers').toBeGreaterThan((0.7 * peak.length) / 3)
      scene.audit(() => expect(rejected.flatMap(({ id }) => journal.runs(id))).toEqual([]))
      const after = await offerCalls(scene, { count: 10, everyMs: 2 * queryMs }, ask)
      expect(after.filter(({ code }) => code !== null)).toEqual([])
    },
  },
  {
    name: 'a paused or busy node keeps its connection and its membership',
    appliesTo: canHostGuestProcess,
    isDisruptive: true,
    async check({ node, cluster }) {
      await using guest = await cluster.startGuestProcess()
      const worker = node.application('worker')
      const stateOfGuest = () => node.members().find(({ nodeId }) => nodeId === guest.id)?.state
      await until('the guest is a member', () => stateOfGuest() === 'alive')
      await worker.request(guest.id, null)
      const failed: string[] = []
      const stopListening = node.on('member', ({ kind, member }) => {
        if (kind === 'failed') failed.push(member.nodeId)
      })
      const stalled = () => node.metrics().connections.counters.stalled
      const stalledBefore = stalled()
      // After a longer step, a node concludes that it has stalled itself, and suspects no member.
      const pass = (ms: number) => fastForward(ms, 200)

      guest.pause()
      const reply = worker.request(guest.id, null, { timeoutMs: 120_000 }).catch(codeOf)
      for (let seconds = 0; seconds < 90 && stateOfGuest() === 'alive'; seconds++) await pass(1_000)
      await pass(3_000)
      expect(stateOfGuest()).toBe('suspect')
      guest.resume()
      expect(await reply).toBe(null)
      await until('the suspicion is refuted', () => stateOfGuest() === 'alive')
      expect(stalled(), 'connections closed during the pause').toBe(stalledBefore)

      // For the other nodes, each handler takes half a second.
      const count = 80
      for (let sent = 0; sent < count; sent++)
        await worker.send(guest.id, null, { timeoutMs: 600_000 })
      while ((await guest.nextHandled()) < count) await pass(500)
      stopListening()
      expect(failed).not.toContain(guest.id)
      expect(stalled(), 'connections closed during the backlog').toBe(stalledBefore)
    },
  },
  {
    name: 'a revoked node is no longer a member, and none of its calls run',
    appliesTo: (setup) => !hasSecret(setup),
    isDisruptive: true,
    async check(scene) {
      const { node, to, journal, cluster, processes } = scene
      const guest = await cluster.startGuest()
      const states = () =>
        processes.map(
          (one) => one.node.members().find(({ nodeId }) => nodeId === guest.node.id)?.state,
        )
      await until('all nodes know the guest', () => states().every((state) => state === 'alive'))
      // A released node misses a revocation during a handshake, so the session is opened first. Rules may deny the call.
      await guest.node.request(shop.ask, { id: scene.newId() }, { to }).catch(() => undefined)
      const revoked = { nodeIds: [guest.node.id] }
      await Promise.all(processes.map((one) => one.node.reconfigure({ revoked })))
      expect(new Set(states())).toEqual(new Set(['left']))
      const id = scene.newId()
      await expect(guest.node.request(shop.ask, { id }, { to, timeoutMs: 200 })).rejects.toThrow()
      await cluster.kill(guest)
      await node.request(shop.ask, { id: scene.newId() }, { to })
      scene.audit(() => expect(journal.runs(id)).toEqual([]))
    },
  },
  {
    name: 'the stored messages of a drained node are delivered by others, unless rules deny that node',
    rejection: needsStore,
    isDisruptive: true,
    async check(scene) {
      const { node, to, journal, cluster } = scene
      const [id, laterId] = [scene.newId(), scene.newId()]
      const guest = await cluster.startGuest()
      const options = { to, notBefore: new Date(Date.now() + 1_000) }
      try {
        await guest.node.send(shop.enqueue, { id }, options)
      } finally {
        await cluster.stop(guest)
      }
      await node.send(shop.enqueue, { id: laterId }, options)
      const isDenied = cluster.setup.access === 'rules'
      await until('a message is handled', () =>
        journal.finishedOn(isDenied ? laterId : id).includes(to),
      )
      if (isDenied)
        scene.audit(() => expect(journal.runs(id).length, 'runs of the denied call').toBe(0))
    },
  },
  {
    name: 'health reports a dead letter with a remedy, until it is purged',
    rejection: needsStore,
    appliesTo: hasJobQueues,
    isDisruptive: true,
    async check(scene) {
      const { node, to, processes } = scene
      const problemsOf = (one: nodosum.Node) =>
        one.health().checks.find(({ name }) => name === 'dead-letters')?.problems ?? []
      const problems = () => processes.flatMap((process) => problemsOf(process.node))
      const job = { id: scene.newId(), failures: 1 }
      const messageId = await node.send(shop.enqueue, job, { to, deliveriesMax: 1 })
      await until('the job is dead', async () => (await node.jobs.get(messageId))?.state === 'dead')
      await until('health reports it', () => problems().some(({ remedy }) => /purge/.test(remedy)))
      await until('the report has cleared', async () => {
        // Denied jobs of other checks become dead letters too.
        await node.deadLetters.purge({})
        return problemsOf(node).length === 0
      })
    },
  },
  {
    name: 'jobs without a method or with an invalid payload hold up no others, and health names them',
    rejection: needsStore,
    appliesTo: hasOnlyCurrentNodes,
    isDisruptive: true,
    async check(scene) {
      const { node, to, journal, processes } = scene
      const details = () => processes.map((process) => JSON.stringify(process.node.health())).join()
      const unusable = [
        await node.send(earlierShop.enqueue, { id: 1 }, { to, redeliveryMinMs: 500 }),
      ]
      await each(scene.newIds(30), async (id) => {
        unusable.push(await node.send(earlierShop.removed, { id }, { to }))
      })
      const id = scene.newId()
      await node.send(shop.enqueue, { id }, { to })
      await until('the usable job has run', () => journal.finishedOn(id).length > 0)
      await until('health names the method', () => details().includes('method shop.removed'))
      await until('health names the field', () => details().includes('schema at payload.id'))
      await each(unusable, (messageId) =>
        until('the job is gone', async () => {
          await node.deadLetters.purge({ messageId })
          return (await node.jobs.cancel(messageId)) || (await node.jobs.get(messageId)) === null
        }),
      )
    },
  },
  {
    name: 'jobs start oldest first within the limit, and one that expires while it waits never starts',
    rejection: needsStore,
    appliesTo: hasJobQueues,
    isDisruptive: true,
    async check(scene) {
      const { node, to, journal } = scene
      const [gate, expired, cancelled] = [scene.newId(), scene.newId(), scene.newId()]
      const ids = scene.newIds(handlerSlots + 5)
      const orders = () => ids.flatMap((id) => journal.runs(id).map(({ order }) => order))
      const unblock = journal.block(gate, to)
      try {
        await each(ids, (id) => node.send(shop.enqueue, { id, gate }, { to }))
        await until('all slots are taken', () => orders().length >= handlerSlots)
        expect(
          await node.jobs.cancel(await node.send(shop.enqueue, { id: cancelled }, { to })),
        ).toBe(true)
        const messageId = await node.send(shop.enqueue, { id: expired }, { to, expiresInMs: 50 })
        await until(
          'the job has expired',
          async () => (await node.jobs.get(messageId))?.state === 'dead',
        )
        await node.deadLetters.purge({ messageId })
        expect(orders()).toHaveLength(handlerSlots)
      } finally {
        unblock()
      }
      await until('all have started', () => orders().length === ids.length)
      expect(orders()).toEqual(orders().toSorted((a, b) => a - b))
      scene.audit(() => expect([expired, cancelled].flatMap((id) => journal.runs(id))).toEqual([]))
    },
  },
  {
    name: 'a running job does not start again when its sender leaves',
    rejection: needsStore,
    // Access rules deny the guest.
    appliesTo: (setup) => hasJobQueues(setup) && setup.access === 'no rules',
    isDisruptive: true,
    async check(scene) {
      const { node, journal, cluster, processes } = scene
      const id = scene.newId()
      const unblocks = processes.map((one) => journal.block(id, one.node.id))
      const guest = await cluster.startGuest()
      let messageId = ''
      try {
        messageId = await guest.node.send(shop.enqueue, { id, gate: id })
        await until('its handler runs', () => journal.runs(id).length > 0)
      } finally {
        await guest.node.drain({ deadlineMs: 300 })
        await cluster.stop(guest)
      }
      const stateOf = () => node.jobs.get(messageId).then((job) => job?.state ?? 'done', codeOf)
      await until('another node knows that it runs', async () => (await stateOf()) === 'running')
      for (const unblock of unblocks) unblock()
      await until('it is acked', async () => (await stateOf()) === 'done')
      scene.audit(() => expect(journal.runs(id)).toHaveLength(1))
    },
  },
  {
    name: 'an at-least-once message survives a crash of all nodes',
    rejection: needsStore,
    isDisruptive: true,
    async check(scene) {
      const { node, to, journal, cluster } = scene
      const id = scene.newId()
      const unblock = journal.block(id, to)
      await node.send(shop.enqueue, { id, gate: id }, { to })
      await until('its handler runs', () => journal.runs(id).length > 0)
      await cluster.crashAndRestart('kept')
      unblock()
      await until('the message is handled', () => journal.finishedOn(id).includes(to))
    },
  },
  ...accessGuarantees,
  ...jobGuarantees,
  ...healthGuarantees,
  ...stateGuarantees,
  ...rateLimitGuarantees,
  ...topicGuarantees,
  ...lockGuarantees,
] as const satisfies readonly Guarantee[]

export type GuaranteeName = (typeof guarantees)[number]['name']

export function guaranteesOf(setup: Setup): Guarantee[] {
  return (guarantees as readonly Guarantee[]).filter(({ appliesTo }) => appliesTo?.(setup) ?? true)
}

/** 200 messages with this padding exceed a lane's handler slots, window and buffer. */
export const padding = 'x'.repeat(8_192)

const plainValue = { text: 'grüße 🍵', numbers: [0.1, -1, 2n ** 70n], at: new Date(0), none: null }
const samples: readonly (readonly [sent: unknown, expected: unknown])[] = [
  [plainValue, plainValue],
  ...[0, 100, 100_000].flatMap((length) => {
    const bytes = Uint8Array.from({ length }, (_, index) => index)
    return [
      [bytes, Buffer.from(bytes)],
      [{ bytes }, { bytes: Buffer.from(bytes) }],
    ] as const
  }),
]

async function collect(stream: AsyncIterable<unknown>, items: unknown[]): Promise<true> {
  for await (const item of stream) items.push(item)
  return true
}

/** The members that run the application: all nodes, or during a restart those that the sender sees. */
function membersOf({ isRestarting, node, processes }: Scene): readonly string[] {
  if (isRestarting) return node.application('shop').nodes()
  return processes.map((process) => process.node.id).sort()
}

function includesAll(nodes: readonly string[], members: readonly string[]): boolean {
  return members.every((member) => nodes.includes(member))
}

/** `toStrictEqual` compares bytes one by one, and would block the nodes for seconds. */
function expectSame(actual: unknown, expected: unknown): void {
  if (isDeepStrictEqual(actual, expected)) return
  throw new Error(`expected ${inspect(expected)}, received ${inspect(actual)}`)
}

/** Broadcasts atomically, and resolves an outcome that is in doubt. */
async function isCommitted(scene: Scene, id: string): Promise<boolean> {
  try {
    await scene.node.broadcastAtomic(
      shop.tell,
      { id },
      { deadlineMs: scene.isRestarting ? 2_000 : 20_000 },
    )
    return true
  } catch (error) {
    if (scene.isRestarting && nodosum.isNodosumError(error, 'ERR_NODOSUM_TX_IN_DOUBT')) {
      let outcome: string | undefined
      await until('the outcome is known', async () => {
        outcome = await scene.attempt(scene.cluster.sender.node.outcomeOf(String(error.details.id)))
        return outcome !== undefined
      })
      return outcome === 'committed'
    }
    if (!scene.isRestarting || codeOf(error) !== 'ERR_NODOSUM_TX_ABORTED') scene.excuse(error)
    return false
  }
}
