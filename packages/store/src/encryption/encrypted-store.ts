import {
  type ClaimTerms,
  type DeadLetter,
  type DeadLetterFilter,
  type FailedDelivery,
  type GroupTally,
  type HandledKey,
  type JobQueues,
  type JobRecords,
  type KeyProvider,
  type MessageStore,
  type MessageToStore,
  type NewestRows,
  NodosumError,
  parseNodeId,
  type Settlement,
  type SharedJobs,
  type SqlClient,
  type StoredJob,
  type StoredMessage,
  type StoreStats,
  type StoreTables,
} from '@nodosum/kernel'
import {
  acceptStore,
  BoundedMap,
  JobOffers,
  packFailure,
  unpackFailure,
} from '@nodosum/kernel/internal'
import type { FailedSettlement } from '../failure-history.ts'
import { maxDateMs } from '../job-state.ts'
import { storeOptions } from '../options.ts'
import { type Cipher, encryptedRecords, encryptedSharedJobs } from './encrypted-records.ts'
import { letterLookups } from './letter-lookups.ts'
import { type DerivedKey, PayloadKeys } from './payload-keys.ts'
import {
  type Binding,
  open,
  openText,
  originOf,
  type SealOrigin,
  seal,
  sealBytes,
  sealText,
} from './sealed-text.ts'

/** Retry delay for a message whose encryption key is missing. */
const missingKeyRetryMs = 5_000

/** Bounds the statements of one claim that finds only jobs whose key is missing. */
const claimRoundsMax = 32

/** Maximum number of reported missing keys, and how long a key is reported after it was last needed. */
const missingKeysMax = 10
const missingKeyReportMs = 30_000

/** Size of the dead-letter cache, which saves a lookup when a payload is read. */
const cachedDeadLettersMax = 1_000

type Rewrite = Parameters<MessageStore['rewrite']>[0]

/** The header of an encrypted text and its decryption key, or the reason why the key is unavailable. */
interface KeyLookup {
  readonly origin: SealOrigin
  readonly key: DerivedKey | string
}

/**
 * Wraps a store so that payloads, envelopes, failure messages and fingerprints are encrypted at rest. Ids,
 * application names, times, sizes, error codes and idempotency keys stay in plaintext. Messages that were
 * written without a key stay unencrypted and are still delivered.
 *
 * A message whose key is missing stays pending; `figures.problem` names the key.
 *
 * @param keys if null, nothing is encrypted or decrypted, and encrypted messages stay pending
 * @param sender id of the writing node
 * @param timeoutMs limits each call to `keys`. Default: 10 s
 * @throws `CONFIG_INVALID` if the store lacks a member
 */
export function encryptedStore(
  store: MessageStore,
  keys: KeyProvider | null,
  sender: string,
  timeoutMs: number = storeOptions.defaults().keyProviderTimeoutMs,
): MessageStore {
  const payloadKeys = keys === null ? null : new PayloadKeys(keys, timeoutMs)
  const nodeId = parseNodeId(sender, 'encryptedStore(…, sender)')
  return new EncryptedStore(acceptStore(store), payloadKeys, nodeId)
}

class EncryptedStore implements MessageStore {
  readonly shared: SharedJobs | null
  readonly transactions: MessageStore['transactions']
  readonly queues: JobQueues
  readonly records: JobRecords
  readonly newest: NewestRows
  readonly #store: MessageStore
  readonly #letterAt: ReturnType<typeof letterLookups>
  readonly #keys: PayloadKeys | null
  readonly #sender: string
  readonly #missingKeys = new BoundedMap<string, { reason: string; atMs: number }>(missingKeysMax)
  /** Keyed by message id, because a store can reuse positions. */
  readonly #deadLetterCache = new BoundedMap<string, DeadLetter>(cachedDeadLettersMax)
  /** Settlements that could not be written. The next claim retries them first, so at most one batch. */
  readonly #unwrittenSettlements = new Map<StoredMessage, Settlement>()
  readonly #offers = new JobOffers()
  #lastClaimMs = 0

  constructor(store: MessageStore, keys: PayloadKeys | null, sender: string) {
    this.#store = store
    this.#keys = keys
    this.#sender = sender
    this.#letterAt = letterLookups(store)
    const cipher: Cipher = {
      seal: (text, binding) => this.#sealText(text, binding),
      open: (text, binding) => this.#openText(text, binding),
      sealJob: (job) => {
        if (keys === null) return job
        const key = keys.current()
        return key instanceof Promise
          ? key.then((one) => this.#encrypt(job, one))
          : this.#encrypt(job, key)
      },
      openJob: (job) => this.#decryptJob(job),
    }
    this.transactions = store.transactions
    this.queues = store.queues
    this.records = encryptedRecords(store.records, cipher)
    this.shared = store.shared && encryptedSharedJobs(store.shared, cipher)
    const { newest } = store
    this.newest = {
      jobs: async (...query) => {
        const { rows, hasMore } = await newest.jobs(...query)
        return { rows: await Promise.all(rows.map((job) => this.#decryptJob(job))), hasMore }
      },
      deadLetters: async (...query) => this.#decryptLetters(await newest.deadLetters(...query)),
    }
  }

  async jobs(...[filter, page]: Parameters<MessageStore['jobs']>): Promise<readonly StoredJob[]> {
    // The index of groups cannot tell encrypted jobs apart, so those of applications and states do better.
    const hint = this.#keys && filter.hint ? { ...filter.hint, group: undefined } : filter.hint
    const jobs = await this.#store.jobs(hint ? { ...filter, hint } : filter, page)
    return await Promise.all(jobs.map((job) => this.#decryptJob(job, filter.withPayload)))
  }

  async tallyGroup(
    ...[filter, page]: Parameters<MessageStore['tallyGroup']>
  ): Promise<readonly GroupTally[] | null> {
    // Each encrypted envelope is different, and is bound to its row.
    if (this.#keys !== null) return null
    const tallies = await this.#store.tallyGroup(filter, page)
    return tallies?.every(({ envelope }) => envelope.startsWith('{')) ? tallies : null
  }

  async #decryptJob<Job extends DeadLetter | StoredJob>(
    job: Job,
    needsPayload = false,
  ): Promise<Job> {
    const summary = await this.#decryptSummary(job)
    if (!('payload' in job && job.payload)) return summary
    // A payload that cannot be decrypted must neither hide the other jobs of a list, nor keep its job from being cancelled.
    const payload = await this.#decryptPayload(job.payload, job).catch((error: unknown) => {
      if (needsPayload) throw error
    })
    return { ...summary, payload }
  }

  get figures(): StoreStats {
    const { figures } = this.#store
    const own = this.#keys?.problem ?? null
    return {
      ...figures,
      problem: figures.problem ?? this.#missingKeyProblem(figures.pending) ?? own,
    }
  }

  countTables(tables: StoreTables): void {
    this.#store.countTables(tables)
    this.#keys?.countTables(tables)
    this.#offers.countTables(tables)
    tables.add('missing_payload_keys', this.#missingKeys)
    tables.add('encrypted_dead_letters', this.#deadLetterCache)
  }

  append(message: MessageToStore, transaction?: SqlClient): Promise<number> {
    if (this.#keys === null) return this.#store.append(message, transaction)
    return this.#appendSealed(message, this.#keys, transaction)
  }

  async #appendSealed(
    message: MessageToStore,
    keys: PayloadKeys,
    transaction?: SqlClient,
  ): Promise<number> {
    const key = keys.current()
    // Encrypt synchronously, because the caller may reuse the buffer once this returns.
    if (!(key instanceof Promise)) {
      return await this.#store.append(this.#encrypt(message, key), transaction)
    }
    const copy = { ...message, payload: Uint8Array.from(message.payload) }
    return await this.#store.append(this.#encrypt(copy, await key), transaction)
  }

  /** It awaits no key that is ready, so that the messages reach a transaction before the caller's COMMIT. */
  async appendAll(
    messages: readonly MessageToStore[],
    transaction?: SqlClient,
  ): Promise<readonly number[]> {
    const current = this.#keys?.current()
    const key = current instanceof Promise ? await current : current
    const sealed = key === undefined ? messages : messages.map((one) => this.#encrypt(one, key))
    return await this.#store.appendAll(sealed, transaction)
  }

  due(wanted: Parameters<MessageStore['due']>[0]): Promise<readonly StoredMessage[]> {
    return this.#claim(() => this.#store.due(wanted), wanted, wanted.nowMs)
  }

  /** A job whose key is missing is put beyond the reach of the handoff, until the store is next opened. */
  claimForHandoff(wanted: ClaimTerms): Promise<readonly StoredMessage[]> {
    return this.#claim(() => this.#store.claimForHandoff(wanted), wanted, maxDateMs)
  }

  /** @param dueByMs the latest due time that `claim` takes */
  async #claim(
    claim: () => Promise<readonly StoredMessage[]>,
    wanted: ClaimTerms,
    dueByMs: number,
  ): Promise<readonly StoredMessage[]> {
    this.#lastClaimMs = wanted.nowMs
    for (const [message, settlement] of this.#unwrittenSettlements) {
      await this.#store.settle(message.position, settlement)
      this.#unwrittenSettlements.delete(message)
    }
    // In a shared store, further rounds would delay a backlog that other nodes can decrypt.
    const roundsMax = this.shared === null ? claimRoundsMax : 1
    for (let round = 0; round < roundsMax; round++) {
      const claimed = await claim()
      if (!claimed.some(needsOpening)) return claimed
      const opened = await Promise.all(claimed.map((one) => this.#decrypt(one, wanted, dueByMs)))
      const readable = opened.filter((message) => message !== null)
      if (readable.length > 0 || this.#unwrittenSettlements.size > 0) return readable
    }
    return []
  }

  settle(position: number, settlement: Settlement): Promise<boolean> {
    if (this.#keys === null || settlement.kind === 'delivered' || settlement.envelope === undefined)
      return this.#settle(position, settlement)
    const { claim, envelope } = settlement
    // The new envelope only adds statistics, which must not hold up the retry.
    return this.#resealed({ position, id: claim?.id ?? '', envelope, isDead: false })
      .catch(() => undefined)
      .then((sealed) => this.#settle(position, { ...settlement, envelope: sealed }))
  }

  #settle(position: number, settlement: Settlement): Promise<boolean> {
    const hasFailures = settlement.kind !== 'delivered' && settlement.failures.length > 0
    if (!hasFailures) return this.#store.settle(position, settlement)
    const packed = { ...settlement, failures: settlement.failures.map(packFailure) }
    if (this.#keys === null) return this.#store.settle(position, packed)
    return this.#settleSealed(position, packed, this.#keys)
  }

  async #settleSealed(
    position: number,
    settlement: FailedSettlement,
    keys: PayloadKeys,
  ): Promise<boolean> {
    const key = await keys.current()
    const failures = settlement.failures.map((failure): FailedDelivery => {
      // This text is still encrypted, because its key was missing when the message was claimed.
      if (originOf(failure.message) !== null) return failure
      const binding = ['failure', position]
      return { ...failure, message: sealText(failure.message, key, this.#sender, binding) }
    })
    return await this.#store.settle(position, { ...settlement, failures })
  }

  async deadLetters(
    ...query: Parameters<MessageStore['deadLetters']>
  ): Promise<readonly DeadLetter[]> {
    return await this.#decryptLetters(await this.#store.deadLetters(...query))
  }

  async #decryptLetters(letters: readonly DeadLetter[]): Promise<DeadLetter[]> {
    for (const letter of letters) {
      if (originOf(letter.envelope) !== null) this.#deadLetterCache.setNewest(letter.id, letter)
    }
    return await Promise.all(letters.map((letter) => this.#decryptSummary(letter)))
  }

  async payloadOf(position: number, id?: string): Promise<Uint8Array | null> {
    const cached = id === undefined ? undefined : this.#deadLetterCache.get(id)
    const letter = cached?.position === position ? cached : await this.#letterAt(position)
    if (letter === undefined || letter.id !== (id ?? letter.id)) return null
    const payload = await this.#store.payloadOf(position, letter.id)
    return payload === null ? null : await this.#decryptPayload(payload, letter)
  }

  async #decryptPayload(payload: Uint8Array, stored: DeadLetter | StoredJob): Promise<Uint8Array> {
    const found = await this.#findKey(stored.envelope)
    if (found === null) return payload
    const { key, origin } = found
    if (typeof key === 'string') throw missingKeyError([[origin.keyId, key]])
    try {
      return open(payload, key, origin.sender, bindingOf('payload', stored))
    } catch {
      // Corrupt payload: return the raw bytes so that an operator can inspect them.
      return payload
    }
  }

  async fingerprintOf(application: string, key: string, sinceMs: number): Promise<string | null> {
    const known = await this.#store.fingerprintOf(application, key, sinceMs)
    return known && (await this.#openText(known, ['key', application, key]))
  }

  async recordKey(
    handled: HandledKey,
    times: { readonly nowMs: number; readonly sinceMs: number },
    transaction?: SqlClient,
  ): Promise<string | null> {
    const { application, key } = handled
    const fingerprint = await this.#sealText(handled.fingerprint, ['key', application, key])
    const known = await this.#store.recordKey({ ...handled, fingerprint }, times, transaction)
    return known && (await this.#openText(known, ['key', application, key]))
  }

  forgetKeys(untilMs: number): Promise<void> {
    return this.#store.forgetKeys(untilMs)
  }

  revive(...letter: Parameters<MessageStore['revive']>): Promise<boolean> {
    return this.#store.revive(...letter)
  }

  purge(filter: DeadLetterFilter): Promise<number> {
    return this.#store.purge(filter)
  }

  remove(positions: readonly number[], ids?: readonly string[]): Promise<number> {
    return this.#store.remove(positions, ids)
  }

  trimDeadLetters(keep: number, limit: number): Promise<number> {
    return this.#store.trimDeadLetters(keep, limit)
  }

  /** A backup is encrypted like the store itself. */
  backUp(path: string): Promise<void> {
    return this.#store.backUp(path)
  }

  async rewrite(job: Rewrite): Promise<boolean> {
    const envelope = this.#keys === null ? job.envelope : await this.#resealed(job)
    return envelope !== undefined && (await this.#store.rewrite({ ...job, envelope }))
  }

  /** Keeps the key and the sender of the old envelope, because they also open the payload. Undefined if the job is gone. */
  async #resealed(job: Omit<Rewrite, 'priority'>): Promise<string | undefined> {
    const { id, position, envelope, isDead } = job
    const store = this.#store
    // A shared store batches its lookups.
    const [stored] = isDead
      ? [await this.#letterAt(position)]
      : await (store.shared?.find(id, 0) ?? store.jobs({ id, nowMs: 0 }, { after: 0, limit: 1 }))
    if (stored?.id !== id) return undefined
    const found = await this.#findKey(stored.envelope)
    if (found === null) return envelope
    const { key, origin } = found
    if (typeof key === 'string') throw missingKeyError([[origin.keyId, key]])
    return sealText(envelope, key, origin.sender, bindingOf('envelope', stored))
  }

  async close(): Promise<void> {
    // Earlier writes may still be waiting for the current key.
    await this.#keys?.settled()
    await this.#store.close()
  }

  #encrypt(message: MessageToStore, key: DerivedKey): MessageToStore {
    const envelope = bindingOf('envelope', message)
    return {
      ...message,
      // Failure texts are bound to a position, which a new row does not have yet.
      failures: message.failures?.map((one) => ({
        ...one,
        message: 'omitted in a handoff',
        stack: undefined,
      })),
      envelope: sealText(message.envelope, key, this.#sender, envelope),
      payload: seal(message.payload, key, this.#sender, bindingOf('payload', message)),
    }
  }

  /** Decrypts a claimed message. Returns null if it was rescheduled or dead-lettered instead. */
  async #decrypt(
    message: StoredMessage,
    { nowMs, isAttempt = true }: ClaimTerms & { readonly isAttempt?: boolean | undefined },
    dueByMs: number,
  ): Promise<StoredMessage | null> {
    const failures = await this.#decryptFailures(message)
    const found = await this.#findKey(message.envelope)
    if (found === null) return { ...message, failures }
    const { key, origin } = found
    if (typeof key === 'string') {
      this.#missingKeys.setNewest(origin.keyId, { reason: key, atMs: nowMs })
      // A missing key does not count as a delivery attempt.
      const attempts = message.attempts - Number(isAttempt)
      const isOffered = this.shared !== null && this.#offers.offer(message.id, attempts, nowMs)
      const dueMs = isOffered ? 0 : dueByMs + missingKeyRetryMs
      const again = { dueMs, attempts, failures: message.failures }
      await this.#settleOrDefer(message, { kind: 'postponed', ...again })
      return null
    }
    try {
      const { sender } = origin
      return {
        ...message,
        envelope: openText(message.envelope, key, sender, bindingOf('envelope', message)),
        payload: open(message.payload, key, sender, bindingOf('payload', message)),
        failures,
      }
    } catch {
      const code = 'ERR_NODOSUM_STORE_CORRUPT'
      const text = 'cannot decrypt the job: it was modified, or swapped with another job'
      await this.#settleOrDefer(message, {
        kind: 'dead',
        diedMs: nowMs,
        reason: code,
        failures: [...message.failures, { atMs: Math.round(nowMs), code, message: text }],
      })
      return null
    }
  }

  /** Writes a settlement. A failed write is deferred, not thrown, so that the rest of the batch continues. */
  async #settleOrDefer(message: StoredMessage, outcome: Settlement): Promise<void> {
    const { position, id, attempts, dueMs } = message
    const settlement = { ...outcome, claim: { id, attempts, untilMs: dueMs } }
    try {
      await this.#store.settle(position, settlement)
    } catch {
      this.#unwrittenSettlements.set(message, settlement)
    }
  }

  async #decryptSummary<Summary extends DeadLetter | StoredJob>(letter: Summary): Promise<Summary> {
    const failures = await this.#decryptFailures(letter)
    const found = await this.#findKey(letter.envelope)
    if (found === null) return { ...letter, failures }
    const { key, origin } = found
    const payloadBytes = Math.max(0, letter.payloadBytes - sealBytes)
    const rest = { ...letter, payloadBytes, failures }
    if (typeof key === 'string') return { ...rest, envelope: '', missingKey: origin.keyId }
    try {
      const binding = bindingOf('envelope', letter)
      return { ...rest, envelope: openText(letter.envelope, key, origin.sender, binding) }
    } catch {
      return { ...rest, envelope: '' }
    }
  }

  /** Decrypts failure messages. A message whose key is missing is returned encrypted. */
  async #decryptFailures(
    stored: Pick<StoredMessage, 'position' | 'failures'>,
  ): Promise<readonly FailedDelivery[]> {
    const { position, failures } = stored
    if (!failures.some(({ message }) => originOf(message) !== null))
      return failures.map(unpackFailure)
    return await Promise.all(
      failures.map(async (failure) => {
        const sealed = failure.message
        const message = await this.#openText(sealed, ['failure', position]).catch(() => sealed)
        return unpackFailure({ ...failure, message })
      }),
    )
  }

  #sealText(text: string, binding: Binding): string | Promise<string> {
    const key = this.#keys?.current()
    if (key === undefined) return text
    return key instanceof Promise
      ? key.then((one) => sealText(text, one, this.#sender, binding))
      : sealText(text, key, this.#sender, binding)
  }

  async #openText(text: string, binding: Binding): Promise<string> {
    const found = await this.#findKey(text)
    if (found === null) return text
    const { key, origin } = found
    if (typeof key === 'string') throw missingKeyError([[origin.keyId, key]])
    try {
      return openText(text, key, origin.sender, binding)
    } catch (cause) {
      const message = `cannot decrypt a stored ${binding[0]}: it was modified, or swapped with another`
      throw new NodosumError('ERR_NODOSUM_STORE_CORRUPT', message, { cause })
    }
  }

  /** Looks up the decryption key. Returns null for plaintext. */
  async #findKey(text: string): Promise<KeyLookup | null> {
    const origin = originOf(text)
    if (origin === null) return null
    const { keyId, mark } = origin
    const key =
      (await this.#keys?.find(keyId, mark)) ?? 'payloadKeys is not configured on this node'
    return { origin, key }
  }

  /** Returns an error that lists the keys that messages have recently been waiting for. */
  #missingKeyProblem(pending: number): NodosumError | null {
    if (this.#missingKeys.size === 0) return null
    const fromMs = this.#lastClaimMs - missingKeyReportMs
    const recent = [...this.#missingKeys.entries()].filter(([, { atMs }]) => atMs > fromMs)
    if (pending === 0 || recent.length === 0) return null
    return missingKeyError(recent.map(([id, { reason }]) => [id, reason]))
  }
}

function needsOpening({ envelope, failures }: StoredMessage): boolean {
  return originOf(envelope) !== null || failures.length > 0
}

/** Binds a ciphertext to its message, so that it cannot be decrypted as part of another message. */
function bindingOf(
  part: 'envelope' | 'payload',
  { id, application }: Pick<MessageToStore, 'id' | 'application'>,
): Binding {
  return [part, application, id]
}

function missingKeyError(keys: readonly (readonly [id: string, reason: string])[]): NodosumError {
  const listed = keys.map(([id, reason]) => `${id} (${reason})`).join(', ')
  const message = `missing encryption key for jobs: ${listed}`
  const details = { keys: keys.map(([id]) => id) }
  return new NodosumError('ERR_NODOSUM_PAYLOAD_KEY_MISSING', message, { details })
}
