import type { MessageStore, StoredMessage } from '@nodosum/kernel'
import { type Mock, vi } from 'vitest'
import { memoryStore } from '../../../store/src/memory/memory-store.ts'
import { Completer } from '../../src/engine/completer.ts'
import type { Executor } from '../../src/engine/executor.ts'
import { Lease } from '../../src/engine/lease.ts'
import { OutboxState } from '../../src/engine/outbox-state.ts'
import type { Poller } from '../../src/engine/poller.ts'
import { Recorder } from '../../src/engine/recorder.ts'
import { fixedRoute, type Workers } from '../../src/engine/workers.ts'
import type { Envelope, OutboxDependencies } from '../../src/ports.ts'
import { firstPage, job, noJitter, outboxDependencies } from '../fixtures.ts'
import { type RecordingLogger, recordingLogger } from '../recording-logger.ts'
import { type VirtualTime, virtualTime } from '../virtual-time.ts'

type Parts = ConstructorParameters<typeof Executor<Envelope>>[0]

export interface ClaimedJob extends VirtualTime, Omit<Parts, 'scheduler' | 'deliver'> {
  readonly store: { -readonly [Name in keyof MessageStore]: MessageStore[Name] }
  readonly message: StoredMessage
  readonly call: Envelope
  readonly logger: RecordingLogger
  readonly claimer: Record<'pause' | 'sweep' | 'forbidPrefetch', Mock>
  readonly placed: Mock
  /** Returns the job or its dead letter, or null if the store has neither. */
  stored(): Promise<object | null>
  /** Returns the queue from which the job can be claimed at a time, if any. */
  routeAt(wallMs: number): Promise<string | undefined>
}

export interface JobSetup extends Partial<StoredMessage>, Pick<OutboxDependencies, 'onDeadLetter'> {
  readonly call?: Partial<Envelope>
}

/** Stores a job as claimed for the first of three attempts. The wall clock shows 1,000 ms, and nothing polls. */
export async function claimedJob({
  call: given,
  onDeadLetter,
  ...fields
}: JobSetup = {}): Promise<ClaimedJob> {
  const time = virtualTime(1_000)
  const { scheduler, nowMs } = time
  const store = await memoryStore().open()
  const call = { deliveriesMax: 3, ...given }
  const message = {
    ...job,
    envelope: JSON.stringify(call),
    attempts: 1,
    dueMs: Number.MAX_SAFE_INTEGER,
    ...fields,
  }
  await store.append({ ...message, placement: { route: 'any', priority: 0, isRunning: true } })
  const logger = recordingLogger()
  const state = new OutboxState(store, logger, scheduler)
  const workers: Workers<Envelope> = {
    routeOf: (_job, _call, isolation) => (isolation === 0 ? 'any' : `isolated ${isolation}`),
    open: () => fixedRoute('open'),
    locate: async () => 'gone',
  }
  const claimer = { pause: vi.fn(), sweep: vi.fn(), forbidPrefetch: vi.fn() }
  const placed = vi.fn()
  const parts = {
    ...outboxDependencies(store, scheduler),
    workers,
    ...time,
    ...{ state, logger, onDeadLetter, random: noJitter },
    lease: new Lease({ store, scheduler, nowMs, onError: state.reportError }),
    poller: { claimer: () => claimer, placed } as unknown as Poller,
  }
  return {
    ...{ ...parts, message, call, claimer, placed },
    processId: 'a',
    postponed: { add: vi.fn() },
    recorder: new Recorder(parts),
    completer: new Completer(parts),
    stored: async () => {
      const [letter] = await store.deadLetters({}, firstPage)
      if (letter !== undefined) return { ...letter, state: 'dead' }
      return (await store.jobs({ nowMs: nowMs() }, firstPage))[0] ?? null
    },
    routeAt: async (wallMs) => (await store.queues.poll(wallMs)).ready[0]?.route,
  }
}
