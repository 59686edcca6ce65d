/** The guarantees of locks, singletons and registers, on voters and on PostgreSQL. */
import { adminHandler, type Lease, type LeaseSet, type SingletonContext } from 'nodosum'
import { expect } from 'vitest'
import { delay, until } from './clock.ts'
import { leaseMs, lockEventually } from './cluster.ts'
import { each } from './each.ts'
import type { Guarantee } from './guarantee.ts'

export const lockGuarantees = [
  {
    name: 'a lock has one holder at a time, and its fencing tokens grow',
    async check(scene) {
      const name = scene.newId()
      const leases: Lease[] = []
      await each([...scene.processes, ...scene.processes], async (caller) => {
        await using lease = await scene.attemptFrom(caller, caller.node.lock(name))
        if (lease === undefined) return
        expectSuccessor(leases, lease)
        leases.push(lease)
        // The work under the lock, during which a second holder would show.
        await delay(10)
      })
    },
  },
  {
    name: 'callers that list several locks in opposite orders take turns, and each fencing token grows',
    async check(scene) {
      const names = [scene.newId(), scene.newId()]
      const sets: LeaseSet[] = []
      await each(scene.processes, async (caller, index) => {
        const listed = index % 2 === 0 ? names : names.toReversed()
        await using set = await scene.attemptFrom(caller, caller.node.lock(listed))
        if (set === undefined) return
        for (const name of names) {
          const leaseOf = ({ signal, tokens }: LeaseSet) => ({
            signal,
            token: Number(tokens[name]),
          })
          expectSuccessor(sets.map(leaseOf), leaseOf(set))
        }
        sets.push(set)
        await delay(10)
      })
    },
  },
  {
    name: 'a singleton runs on one node at a time, and moves on when that node stops it',
    async check(scene) {
      const name = scene.newId()
      const turns: SingletonContext[] = []
      let overlaps = 0
      await each(scene.processes, async (process) => {
        if (!process.isUp) return
        let hasRun = false
        await using _handle = process.node.singleton(name, async (turn) => {
          overlaps += turns.filter(({ signal }) => !signal.aborted).length
          turns.push(turn)
          hasRun = true
          await new Promise<void>((resolve) =>
            turn.signal.addEventListener('abort', () => resolve()),
          )
        })
        await until(`${process.node.id} has run the singleton`, () => hasRun || !process.isUp)
      })
      expect(overlaps).toBe(0)
    },
  },
  {
    name: 'of concurrent compare-and-set calls on a register, one wins and all read its value',
    async check(scene) {
      const name = scene.newId()
      const running = [...scene.processes, scene.sender].filter(({ isUp }) => isUp)
      const registers = running.map(({ node }) => node.register(name))
      const results = await each(registers, (one, value) =>
        scene.attempt(one.compareAndSet(0, value)),
      )
      const winners = results.filter((result) => result?.isSet)
      expect(winners.length).toBeLessThan(2)
      if (!scene.isRestarting) expect(winners).toHaveLength(1)
      for (const winner of winners) {
        for (const read of await each(registers, (one) => scene.attempt(one.get()))) {
          if (read !== undefined) expect(winner).toEqual({ ...read, isSet: true })
        }
      }
    },
  },
  {
    name: 'the lock of a dead holder is freed, also for callers with short timeouts',
    isDisruptive: true,
    async check(scene) {
      const name = scene.newId()
      const holder = await scene.cluster.startGuest()
      const first = await lockEventually(holder.node, name)
      void scene.cluster.kill(holder)
      await using second = await lockEventually(scene.node, name, leaseMs / 3)
      expectSuccessor([first], second)
    },
  },
  {
    name: 'a revoked lock passes on after its signal has aborted, although its holder never releases it',
    appliesTo: ({ history }) => history === 'fresh' || history === 'mixed releases',
    isDisruptive: true,
    async check(scene) {
      const name = scene.newId()
      const operator = await scene.cluster.startGuest()
      const tokens = { read: 'r'.repeat(32), operate: 'o'.repeat(32) }
      const admin = adminHandler(operator.node, { tokens })
      const headers = {
        authorization: `Bearer ${tokens.operate}`,
        'content-type': 'application/json',
      }
      const post = { method: 'POST', headers, body: JSON.stringify({ name }) }
      // In a cluster of mixed releases, the last process runs the last release.
      const holder = scene.processes.findLast(({ isUp }) => isUp) ?? scene.sender
      const first = await lockEventually(holder.node, name)
      await until(`the lock ${name} is revoked`, async () => {
        const response = await admin(
          new Request('http://localhost/api/v1/cluster/locks/revoke', post),
        )
        return response.ok || first.signal.aborted
      })
      await using second = await lockEventually(scene.node, name)
      expectSuccessor([first], second)
      await scene.cluster.stop(operator)
    },
  },
  {
    name: 'nodes that return with empty disks grant no second lock, and fencing tokens still grow',
    isDisruptive: true,
    async check(scene) {
      const { cluster } = scene
      const name = scene.newId()
      const holder = await cluster.startGuest()
      const first = await lockEventually(holder.node, name)
      // Cut off, the holder can neither renew its lease nor report it to the new nodes.
      holder.network.disconnect()
      await cluster.crashAndRestart('empty')
      await using second = await lockEventually(cluster.sender.node, name)
      expectSuccessor([first], second)
      void cluster.kill(holder)
    },
  },
] as const satisfies readonly Guarantee[]

type Turn = Pick<Lease, 'signal' | 'token'>

function expectSuccessor(earlier: readonly Turn[], lease: Turn): void {
  expect(earlier.filter(({ signal }) => !signal.aborted).length, 'other holders').toBe(0)
  for (const { token } of earlier) expect(lease.token, 'fencing token').toBeGreaterThan(token)
}
