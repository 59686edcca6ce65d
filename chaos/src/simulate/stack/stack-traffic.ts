import type { Random } from '@nodosum/kernel'
import { anyNode, type Lane, nearest, ownerOf, type Target } from 'nodosum'
import { codeOf, failedOf, takeStream } from './call-results.ts'
import { checkReply } from './check-outcome.ts'
import type { StackChecker } from './stack-checker.ts'
import { desk, shop } from './stack-contracts.ts'
import { requestApplication } from './stack-handlers.ts'
import type { Asked, Call, Job, StackProcess } from './stack-records.ts'
import type { StackTraffic } from './stack-scenarios.ts'

/** Timeout that exceeds any queueing delay. */
const longTimeoutMs = 30_000
/** Number of distinct keys for `ownerOf`. */
const keysMax = 12
const lanes = ['default', 'first', 'second']

/** Target of a call, in the forms used by the API and by the checker. */
interface CallTarget {
  readonly target: Target
  readonly to: readonly string[] | null
  readonly key: string | null
}

/** Generates the workload of one process from its seed. */
export class Traffic {
  readonly #from: StackProcess
  readonly #checker: StackChecker
  readonly #random: Random
  readonly #ids: readonly string[]
  readonly #traffic: StackTraffic
  /** Whether a failed request is retried once. */
  readonly #retries: boolean
  #number = 0

  constructor(parts: {
    from: StackProcess
    checker: StackChecker
    random: Random
    ids: readonly string[]
    traffic: StackTraffic
    retries: boolean
  }) {
    this.#from = parts.from
    this.#checker = parts.checker
    this.#random = parts.random
    this.#ids = parts.ids
    this.#traffic = parts.traffic
    this.#retries = parts.retries
  }

  /** Makes calls until the signal aborts or the process stops serving. */
  begin(signal: AbortSignal): void {
    this.#from.after(this.#random.integer(0, this.#traffic.pauseMaxMs), () => {
      if (signal.aborted || !this.#from.isServing) return
      // Send the whole burst in one event loop turn, to expose reordering.
      const burst = this.#random.integer(1, this.#traffic.burstMax)
      for (let count = 0; count < burst; count += 1) this.#call()
      this.begin(signal)
    })
  }

  #call(): void {
    const drawn = this.#random.integer(0, 99)
    if (drawn < 25) this.#mail()
    else if (drawn < 33) this.#trySend()
    else if (drawn < 43) void this.#broadcast(this.#random.integer(0, 2) === 0)
    else if (drawn < 53) this.#typedSend()
    else if (drawn < 82) void this.#request(0)
    else if (drawn < 95) void this.#typedRequest(0)
    else void this.#stream()
  }

  #mail(): void {
    const whom = this.#drawTarget(true)
    const lane = this.#lane()
    const confirm = this.#confirm()
    const way = confirm === 'accepted' ? 'fire' : confirm
    const call = this.#asked({ ...whom, way, application: 'mail', lane }, 3)
    const through = this.#through(lane)
    const { signal, timeoutMs } = this.#drawTimeout(call)
    const options = { confirm, timeoutMs, ...(signal !== null && { signal }) }
    void this.#sent(call, through.send(whom.target, this.#payload(call.job), options))
  }

  #trySend(): void {
    const to = this.#random.pick(this.#ids) as string
    const lane = this.#lane()
    const whom = { target: to, to: [to], key: null }
    const call = this.#asked({ ...whom, way: 'try', application: 'mail', lane }, 3)
    const through = this.#through(lane)
    this.#checker.told(call, through.trySend(to, this.#payload(call.job)))
  }

  async #broadcast(isTyped: boolean): Promise<void> {
    const { node } = this.#from
    const lane = this.#lane()
    const confirm = this.#confirm()
    const application = isTyped ? 'shop' : 'mail'
    const whom = { target: anyNode(), to: null, key: null }
    const call = this.#asked({ ...whom, way: 'broadcast', application, lane }, 3)
    const { timeoutMs } = call
    const options = { confirm, timeoutMs, includeSelf: this.#random.integer(0, 1) === 0 }
    const through = this.#through(lane)
    const outcomes = isTyped
      ? await node.broadcast(shop.placed, call.job, { ...options, lane })
      : await through.broadcast(this.#payload(call.job), options)
    for (const [to, outcome] of outcomes) {
      this.#checker.copyTold(call, to, outcome.status, 'code' in outcome ? outcome.code : null)
    }
    this.#checker.told(call, 'accepted')
  }

  #typedSend(): void {
    const whom = this.#drawTarget(true)
    const lane = this.#lane()
    const confirm = this.#confirm()
    const way = confirm === 'accepted' ? 'fire' : confirm
    const call = this.#asked({ ...whom, way, application: 'shop', lane }, 3)
    const options = { to: whom.target, lane, confirm, timeoutMs: call.timeoutMs }
    void this.#sent(call, this.#from.node.send(shop.placed, call.job, options))
  }

  async #request(retry: number): Promise<void> {
    const whom = this.#drawTarget(false)
    const isIdempotent = this.#random.integer(0, 2) === 0
    const lane = 'requests'
    const asked = { ...whom, way: 'request', application: requestApplication, lane } as const
    const call = this.#asked({ ...asked, isIdempotent }, 2)
    const { signal, timeoutMs } = this.#drawTimeout(call)
    const options = { timeoutMs, idempotent: isIdempotent, ...(signal !== null && { signal }) }
    const application = this.#from.node.application(requestApplication)
    const work = application.request(whom.target, this.#payload(call.job), options)
    await this.#answered(call, work, retry, () => this.#request(retry + 1))
  }

  async #typedRequest(retry: number): Promise<void> {
    const whom = this.#drawTarget(false)
    const asked = { ...whom, way: 'request', application: 'desk', lane: 'requests' } as const
    const call = this.#asked({ ...asked, isIdempotent: true }, 2)
    const options = { to: whom.target, timeoutMs: call.timeoutMs }
    const work = this.#from.node.request(desk.keeper, call.job, options)
    await this.#answered(call, work, retry, () => this.#typedRequest(retry + 1))
  }

  async #stream(): Promise<void> {
    const whom = this.#drawTarget(false)
    const call = this.#asked({ ...whom, way: 'stream', application: 'desk', lane: 'streams' }, 1)
    const items = this.#random.integer(0, 30)
    const leaveAfter = this.#random.integer(0, 3) === 0 ? this.#random.integer(0, items) : null
    const { id } = call.job
    const { timeoutMs } = call
    const stream = this.#from.node.stream(desk.feed, { id, items }, { to: whom.target, timeoutMs })
    const slowly = this.#random.integer(0, 2) === 0 ? () => this.#from.wait(5) : null
    const answer = await takeStream(stream, { items, leaveAfter, slowly }, (detail) =>
      this.#checker.violated('a stream has its items in order', `${id}: ${detail}`),
    )
    this.#checker.told(call, answer)
  }

  async #sent(call: Call, work: Promise<unknown>): Promise<void> {
    try {
      await work
      this.#checker.told(call, call.way === 'fire' ? 'accepted' : call.way)
    } catch (error) {
      this.#checker.told(call, codeOf(error), failedOf(error))
    }
  }

  async #answered(
    call: Call,
    work: Promise<unknown>,
    retry: number,
    again: () => Promise<void>,
  ): Promise<void> {
    try {
      const reply = await work
      checkReply(this.#checker, call, reply)
      this.#checker.told(call, 'replied')
    } catch (error) {
      const code = codeOf(error)
      call.isShed = String(error).includes('cannot reply within')
      this.#checker.told(call, code)
      // A call to an explicit target that is absent fails on every retry.
      if (!this.#retries || call.to !== null || !this.#from.isServing) return
      if (retry === 0) return void (await again())
      this.#checker.violated('no request fails after one retry', `${call.job.id}: ${code}`)
    }
  }

  #asked(
    asked: Omit<Asked, 'job' | 'timeoutMs' | 'isIdempotent' | 'isPatient'> & {
      readonly target: Target
      readonly isIdempotent?: boolean
    },
    syncOneOf: number,
  ): Call {
    const { target: _, ...rest } = asked
    const { workMaxMs, hangsOneOf, throwsOneOf, hurriesOneOf } = this.#traffic
    const isHurried = this.#oneOf(hurriesOneOf)
    const hangs = this.#oneOf(hangsOneOf)
    const isSync = this.#random.integer(1, syncOneOf) === 1
    const work = hangs ? this.#random.integer(500, 3_000) : this.#random.integer(1, workMaxMs)
    this.#number += 1
    const job: Job = {
      id: `${this.#from.name}.${this.#number}`,
      work: isSync ? 0 : work,
      fails: this.#oneOf(throwsOneOf) ? 1 : 0,
      pad: this.#random.integer(0, 19) === 0 ? 'x'.repeat(this.#random.integer(0, 30_000)) : '',
    }
    return this.#checker.asked(this.#from, {
      isIdempotent: false,
      ...rest,
      job,
      timeoutMs: isHurried ? this.#random.integer(5, 900) : longTimeoutMs,
      isPatient: !isHurried,
    })
  }

  /** Picks a timeout, and sometimes a signal that cancels the call earlier. */
  #drawTimeout(call: Call): { timeoutMs: number; signal: AbortSignal | null } {
    const { timeoutMs } = call
    if (!this.#oneOf(this.#traffic.cancelsOneOf)) return { timeoutMs, signal: null }
    const controller = new AbortController()
    this.#from.after(this.#random.integer(0, 60), () => {
      this.#checker.cancelled(call)
      controller.abort()
    })
    return { timeoutMs, signal: controller.signal }
  }

  #drawTarget(mayBeAll: boolean): CallTarget {
    const drawn = this.#random.integer(0, 9)
    const to = this.#random.pick(this.#ids) as string
    if (drawn < 5) return { target: to, to: [to], key: null }
    if (drawn < 6) return { target: nearest(), to: null, key: null }
    if (drawn < 8) {
      const key = `key ${this.#random.integer(1, keysMax)}`
      return { target: ownerOf(key), to: null, key }
    }
    if (drawn < 9 || !mayBeAll) return { target: anyNode(), to: null, key: null }
    const several = this.#random.shuffle([...this.#ids]).slice(0, 2)
    return { target: several, to: several, key: null }
  }

  #lane(): string {
    return this.#random.pick(lanes) as string
  }

  /** One of the named lanes carries low-priority traffic. */
  #through(lane: string): Pick<Lane, 'send' | 'trySend' | 'broadcast'> {
    const mail = this.#from.node.application('mail')
    if (lane === 'default') return mail
    return lane === 'second' ? mail.lane(lane, { class: 'bulk' }) : mail.lane(lane)
  }

  #confirm(): 'accepted' | 'received' | 'handled' {
    return this.#random.pick(['accepted', 'accepted', 'received', 'handled'] as const) as 'accepted'
  }

  /** Encodes a job as plain data or as bytes. */
  #payload(job: Job): unknown {
    return this.#random.integer(0, 1) === 0 ? job : Buffer.from(JSON.stringify(job))
  }

  #oneOf(count: number): boolean {
    return count > 0 && this.#random.integer(1, count) === 1
  }
}
