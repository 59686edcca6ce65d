import { isNodosumError, type NodeId } from '@nodosum/kernel'
import { sleep } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { rendezvousOwner } from '../routing/rendezvous.ts'
import type { Handover } from './handover.ts'
import { type MovedCall, waitMs } from './key-calls.ts'
import { type Borrow, type Lend, parseReturn, type Return } from './messages.ts'
import type { Peer, Peers } from './peers.ts'
import type { LocalState, StateHost } from './types.ts'
import type { Unloads } from './unloads.ts'
import { type Backup, EntryHandle, type ValueSource } from './value-source.ts'

/** How long a call looks for an owner that has its key, and the timeout of each request. */
const searchMs = 60_000
const retryMs = 100

interface Loan {
  readonly call: MovedCall
  readonly owner: NodeId
  /** Set when the callback starts. `settle` gives its outcome to the caller. */
  run: Promise<{ readonly reply: Return; settle(): void }> | null
}

interface Queue {
  readonly calls: MovedCall[]
  /** When the running callback started. */
  sinceMs: number
}

interface LoansDependencies {
  readonly host: StateHost
  readonly peers: Peers
  readonly handover: Handover
  readonly use: LocalState<unknown>['use']
  readonly source: ValueSource
  readonly unloads: Unloads | null
  isClosed(): boolean
  discarded(error: unknown): void
}

/**
 * Lets the handler of a message use a key that has moved, because nobody would repeat the message. The owner
 * locks the key as for a call of its own, and has the callback run here. See decision 0063.
 */
export class Loans {
  /** Both are bounded by the running handlers. */
  readonly #queues = new Map<string, Queue>()
  readonly #loans = new Map<number, Loan>()
  readonly #deps: LoansDependencies
  #serial = 0

  constructor(deps: LoansDependencies) {
    this.#deps = deps
  }

  /** Runs the calls of each key in order. */
  borrow(call: MovedCall): void {
    const known = this.#queues.get(call.key)
    if (known !== undefined) return void known.calls.push(call)
    const queue = { calls: [call], sinceMs: Infinity }
    this.#queues.set(call.key, queue)
    void inRootContext(async () => {
      for (let next = queue.calls.shift(); next !== undefined; next = queue.calls.shift()) {
        if (!(await this.#borrow(next)))
          for (const one of [next, ...queue.calls.splice(0)]) one.giveUp()
        queue.sinceMs = Infinity
      }
      this.#queues.delete(call.key)
    })
  }

  /** Rejects the calls behind a stuck callback, which may be awaiting them. */
  review(): void {
    const nowMs = this.#deps.host.environment.scheduler.nowMs()
    for (const { calls, sinceMs } of this.#queues.values())
      if (nowMs - sinceMs >= waitMs) for (const call of calls.splice(0)) call.giveUp()
  }

  async handle(message: Borrow | Lend, from: NodeId): Promise<Return | null> {
    if (message.type === 'borrow') return this.#lend(message, from)
    const loan = this.#loans.get(message.loan)
    if (loan?.owner !== from || loan.call.key !== message.key) return { hasRun: false }
    loan.run ??= loan.call.scope.runInAsyncScope(() => this.#run(loan.call, message, from))
    return (await loan.run).reply
  }

  /** Returns whether the call has been settled. */
  async #borrow(call: MovedCall): Promise<boolean> {
    const { host, peers, handover } = this.#deps
    const { scheduler } = host.environment
    const untilMs = scheduler.nowMs() + searchMs
    while (scheduler.nowMs() < untilMs && !this.#deps.isClosed()) {
      // This node may own the key again, and then lends it to itself.
      const owner = rendezvousOwner(call.key, peers.candidates)
      if (owner === undefined || !peers.holders.includes(owner) || !handover.trusts(owner)) break
      const loan: Loan = { call, owner, run: null }
      const message = { type: 'borrow', loan: ++this.#serial, key: call.key } as const
      this.#loans.set(message.loan, loan)
      const error = await peers
        .request(peers.processOf(owner), message, searchMs)
        .catch((cause: unknown) => cause)
      const run = loan.run && (await loan.run)
      this.#loans.delete(message.loan)
      run?.settle()
      if (run !== null) return true
      // The owner has other access rules, or cannot load the key.
      if (isNodosumError(error, 'ERR_NODOSUM_REMOTE_ERROR')) break
      await sleep(scheduler, retryMs)
    }
    return false
  }

  async #run(call: MovedCall, { key, value }: Lend, owner: NodeId): NonNullable<Loan['run']> {
    const { host, handover, source } = this.#deps
    const queue = this.#queues.get(key) as Queue
    const entry = new EntryHandle(undefined)
    let isLoaded = false
    let backup: Backup = null
    let settle: () => void
    queue.sinceMs = host.environment.scheduler.nowMs()
    try {
      const lent = await handover.unpack(value, owner)
      entry.value = lent === null ? await source.load(key) : lent.value
      isLoaded = true
      backup = source.backUp(entry.value)
      const result = await call.run(entry)
      await source.check(entry, backup)
      settle = () => call.resolve(result)
    } catch (error) {
      const check = Promise.try(() => source.isDeclared(error) && source.check(entry, backup))
      const isKept = await check.then(
        (checked) => checked !== false,
        () => false,
      )
      const isDiscarded = isLoaded && !isKept && !source.recover(entry, backup)
      if (isDiscarded) this.#deps.discarded(error)
      if (isDiscarded || !isLoaded) entry.delete()
      settle = () => call.reject(error)
    }
    const passed = entry.isDeleted ? {} : await this.#pass(key, entry.value, owner)
    return { reply: { hasRun: true, ...passed }, settle }
  }

  /** A value that cannot be sent reaches the peer through `unload` and `load`. */
  async #pass(key: string, value: unknown, peer: NodeId): Promise<Pick<Return, 'value'>> {
    const packed = await this.#deps.handover.pack(key, value, peer)
    if (packed !== undefined) return { value: packed }
    await this.#deps.unloads?.save(key, value)
    return {}
  }

  async #lend({ loan, key }: Borrow, from: NodeId): Promise<null> {
    const { peers, handover, use } = this.#deps
    if (!handover.trusts(from)) throw new Error(`the access rules do not let ${from} use the state`)
    const peer = peers.processOf(from)
    await use(key, async (entry) => {
      const lend = {
        type: 'lend',
        loan,
        key,
        ...(await this.#pass(key, entry.value, from)),
      } as const
      const { hasRun, value } = await this.#returnOf(peer, lend)
      if (!hasRun) return
      const returned = await handover.unpack(value, from)
      if (returned === null) entry.delete()
      else entry.value = returned.value
    }).catch((error: unknown) => {
      // The borrower asks again if the key is still on its way, or has moved on.
      if (!isNodosumError(error)) throw error
    })
    return null
  }

  /** A timeout does not free the key, because the callback may still be running. */
  async #returnOf(peer: Peer, lend: Lend): Promise<Return> {
    const { host, peers } = this.#deps
    let mayHaveRun = false
    while (peers.isKnown(peer) && !peers.isAbsent(peer[0]) && !this.#deps.isClosed()) {
      try {
        const reply = parseReturn(await peers.request(peer, lend, searchMs))
        return { ...reply, hasRun: reply.hasRun || mayHaveRun }
      } catch {
        mayHaveRun = true
        await sleep(host.environment.scheduler, retryMs)
      }
    }
    return { hasRun: mayHaveRun }
  }
}
