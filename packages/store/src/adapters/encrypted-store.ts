import {
  BoundedMap,
  type DeadLetter,
  type DeadLetterFilter,
  type FailedDelivery,
  type HandledKey,
  type KeyProvider,
  type MessageStore,
  type MessageToStore,
  NodosumError,
  parseNodeId,
  type Settlement,
  type SqlClient,
  type StoredMessage,
  type StoreFigures,
  type TableSizes,
} from '@nodosum/kernel'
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

/** When a message is looked at again whose key is missing. */
const lookAgainMs = 5_000

/** Keys that are named when they are missing, and for how long after a message has needed them. */
const missingMax = 10
const missingForMs = 30_000

/** Dead letters whose payload can be read without looking for them again. */
const lettersMax = 1_000

/** An encrypted text, with the key that decrypts it, or with why there is none. */
interface Found {
  readonly origin: SealOrigin
  readonly key: DerivedKey | string
}

/**
 * A store whose disk sees only encrypted payloads, envelopes, texts of failures and fingerprints. Ids, names of
 * applications, times, sizes, error codes and idempotency keys stay readable. Messages that were written without
 * a key stay so, and are delivered.
 *
 * A message whose key is missing waits; `figures.problem` names the key.
 *
 * @param keys null: decrypts nothing, and leaves encrypted messages where they are
 * @param sender the node that writes
 */
export function encryptedStore(
  store: MessageStore,
  keys: KeyProvider | null,
  sender: string,
): MessageStore {
  return new EncryptedStore(store, keys, parseNodeId(sender, 'encryptedStore(…, sender)'))
}

class EncryptedStore implements MessageStore {
  readonly firstTime?: NonNullable<MessageStore['firstTime']>
  readonly #store: MessageStore
  readonly #keys: PayloadKeys | null
  readonly #sender: string
  readonly #missing = new BoundedMap<string, { readonly why: string; readonly atMs: number }>(
    missingMax,
  )
  /** By id, because positions can repeat. */
  readonly #letters = new BoundedMap<string, DeadLetter>(lettersMax)
  /** What the disk did not take: at most one batch, because the next one waits for it. */
  readonly #late = new Map<StoredMessage, Settlement>()
  #lookedMs = 0

  constructor(store: MessageStore, keys: KeyProvider | null, sender: string) {
    this.#store = store
    this.#keys = keys === null ? null : new PayloadKeys(keys)
    this.#sender = sender
    if (store.firstTime !== undefined) this.firstTime = store.firstTime.bind(store)
  }

  get leaseMs(): number | null {
    return this.#store.leaseMs
  }

  get figures(): StoreFigures {
    const { figures } = this.#store
    const own = this.#keys?.problem ?? null
    return { ...figures, problem: figures.problem ?? this.#waiting(figures.pending) ?? own }
  }

  countTables(tables: TableSizes): void {
    this.#store.countTables?.(tables)
    this.#keys?.countTables(tables)
    tables.add('missing_payload_keys', this.#missing)
    tables.add('encrypted_dead_letters', this.#letters)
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
    // At once, because the bytes belong to the caller again when this returns.
    if (!(key instanceof Promise)) {
      return await this.#store.append(this.#sealed(message, key), transaction)
    }
    const taken = { ...message, payload: Uint8Array.from(message.payload) }
    return await this.#store.append(this.#sealed(taken, await key), transaction)
  }

  async due(wanted: Parameters<MessageStore['due']>[0]): Promise<readonly StoredMessage[]> {
    this.#lookedMs = wanted.nowMs
    for (const [message, settlement] of this.#late) {
      await this.#store.settle(message.position, settlement)
      this.#late.delete(message)
    }
    const taken = await this.#store.due(wanted)
    if (!taken.some(isEncrypted)) return taken
    const opened = await Promise.all(taken.map((message) => this.#opened(message, wanted.nowMs)))
    return opened.filter((message) => message !== null)
  }

  settle(position: number, settlement: Settlement): Promise<boolean> {
    if (
      settlement.kind === 'delivered' ||
      this.#keys === null ||
      settlement.failures.length === 0
    ) {
      return this.#store.settle(position, settlement)
    }
    return this.#settleSealed(position, settlement, this.#keys)
  }

  async #settleSealed(
    position: number,
    settlement: Exclude<Settlement, { readonly kind: 'delivered' }>,
    keys: PayloadKeys,
  ): Promise<boolean> {
    const key = await keys.current()
    const failures = settlement.failures.map((failure): FailedDelivery => {
      // Its key was missing when it was read.
      if (originOf(failure.message) !== null) return failure
      const binding = ['failure', position]
      return { ...failure, message: sealText(failure.message, key, this.#sender, binding) }
    })
    return await this.#store.settle(position, { ...settlement, failures })
  }

  async deadLetters(
    filter: DeadLetterFilter,
    page: { readonly after: number; readonly limit: number },
  ): Promise<readonly DeadLetter[]> {
    const letters = await this.#store.deadLetters(filter, page)
    return await Promise.all(letters.map((letter) => this.#openedLetter(letter)))
  }

  async payloadOf(position: number, id?: string): Promise<Uint8Array | null> {
    const cached = id === undefined ? undefined : this.#letters.get(id)
    const letter = cached?.position === position ? cached : await this.#letterAt(position)
    if (letter === undefined || letter.id !== (id ?? letter.id)) return null
    const payload = await this.#store.payloadOf(position, letter.id)
    if (payload === null) return null
    const found = await this.#find(letter.envelope)
    if (found === null) return payload
    const { key, origin } = found
    if (typeof key === 'string') throw missing([[origin.keyId, key]])
    try {
      return open(payload, key, origin.sender, bindingOf('payload', letter))
    } catch {
      // Somebody has to look at it, as at any other that the disk has changed.
      return payload
    }
  }

  async fingerprintOf(application: string, key: string, sinceMs: number): Promise<string | null> {
    const known = await this.#store.fingerprintOf(application, key, sinceMs)
    return await this.#fingerprint(known, application, key)
  }

  async recordKey(
    handled: HandledKey,
    times: { readonly nowMs: number; readonly sinceMs: number },
    transaction?: SqlClient,
  ): Promise<string | null> {
    const { application, key } = handled
    const payloadKey = await this.#keys?.current()
    const fingerprint =
      payloadKey === undefined
        ? handled.fingerprint
        : sealText(handled.fingerprint, payloadKey, this.#sender, ['key', application, key])
    const known = await this.#store.recordKey({ ...handled, fingerprint }, times, transaction)
    return await this.#fingerprint(known, application, key)
  }

  async forgetKeys(untilMs: number): Promise<void> {
    await this.#store.forgetKeys?.(untilMs)
  }

  revive(position: number, dueMs: number, expiresMs: number, id?: string): Promise<boolean> {
    return this.#store.revive(position, dueMs, expiresMs, id)
  }

  purge(filter: DeadLetterFilter): Promise<number> {
    return this.#store.purge(filter)
  }

  remove(positions: readonly number[], ids?: readonly string[]): Promise<number> {
    return this.#store.remove(positions, ids)
  }

  /** As encrypted as the store itself. */
  backUp(path: string): Promise<void> {
    return this.#store.backUp(path)
  }

  async close(): Promise<void> {
    // What was asked for before may still wait for its key.
    await this.#keys?.settled()
    await this.#store.close()
  }

  #sealed(message: MessageToStore, key: DerivedKey): MessageToStore {
    const envelope = bindingOf('envelope', message)
    return {
      ...message,
      envelope: sealText(message.envelope, key, this.#sender, envelope),
      payload: seal(message.payload, key, this.#sender, bindingOf('payload', message)),
    }
  }

  /** Null if it is not to be delivered now. */
  async #opened(message: StoredMessage, nowMs: number): Promise<StoredMessage | null> {
    const failures = await this.#openedFailures(message)
    const found = await this.#find(message.envelope)
    if (found === null) return { ...message, failures }
    const { key, origin } = found
    if (typeof key === 'string') {
      this.#missing.setNewest(origin.keyId, { why: key, atMs: nowMs })
      // This was no attempt to deliver it.
      const attempts = message.attempts - 1
      const again = { dueMs: nowMs + lookAgainMs, attempts, failures: message.failures }
      await this.#putBack(message, { kind: 'postponed', ...again })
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
      const text = 'the encrypted message was changed, or belongs to another one'
      await this.#putBack(message, {
        kind: 'dead',
        diedMs: nowMs,
        reason: code,
        failures: [...message.failures, { atMs: Math.round(nowMs), code, message: text }],
      })
      return null
    }
  }

  /** The other messages of the batch are delivered, whatever the disk says. */
  async #putBack(message: StoredMessage, outcome: Settlement): Promise<void> {
    const { position, id, attempts, dueMs } = message
    const settlement = { ...outcome, claim: { id, attempts, untilMs: dueMs } }
    try {
      await this.#store.settle(position, settlement)
    } catch {
      this.#late.set(message, settlement)
    }
  }

  async #openedLetter(letter: DeadLetter): Promise<DeadLetter> {
    const failures = await this.#openedFailures(letter)
    const found = await this.#find(letter.envelope)
    if (found === null) return { ...letter, failures }
    this.#letters.setNewest(letter.id, letter)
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

  /** A text whose key is missing stays as it is. */
  async #openedFailures({
    position,
    failures,
  }: Pick<StoredMessage, 'position' | 'failures'>): Promise<readonly FailedDelivery[]> {
    if (!failures.some(({ message }) => originOf(message) !== null)) return failures
    return await Promise.all(
      failures.map(async (failure) => {
        const message = await this.#openedText(failure.message, ['failure', position])
        return { ...failure, message: message ?? failure.message }
      }),
    )
  }

  /** Null if it cannot be decrypted. */
  async #openedText(text: string, binding: Binding): Promise<string | null> {
    const found = await this.#find(text)
    if (found === null) return text
    if (typeof found.key === 'string') return null
    try {
      return openText(text, found.key, found.origin.sender, binding)
    } catch {
      return null
    }
  }

  async #fingerprint(
    known: string | null,
    application: string,
    key: string,
  ): Promise<string | null> {
    const found = known === null ? null : await this.#find(known)
    if (known === null || found === null) return known
    const { origin } = found
    if (typeof found.key === 'string') throw missing([[origin.keyId, found.key]])
    return openText(known, found.key, origin.sender, ['key', application, key])
  }

  /** Null for a text that is not encrypted. */
  async #find(text: string): Promise<Found | null> {
    const origin = originOf(text)
    if (origin === null) return null
    const { keyId, mark } = origin
    const key = (await this.#keys?.find(keyId, mark)) ?? 'this node has no payloadKeys'
    return { origin, key }
  }

  async #letterAt(position: number): Promise<DeadLetter | undefined> {
    const [letter] = await this.#store.deadLetters({}, { after: position - 1, limit: 1 })
    return letter?.position === position ? letter : undefined
  }

  /** The keys that messages have lately waited for. */
  #waiting(pending: number): NodosumError | null {
    if (this.#missing.size === 0) return null
    const fromMs = this.#lookedMs - missingForMs
    const recent = [...this.#missing.entries()].filter(([, { atMs }]) => atMs > fromMs)
    if (pending === 0 || recent.length === 0) return null
    return missing(recent.map(([id, { why }]) => [id, why]))
  }
}

function isEncrypted({ envelope, failures }: StoredMessage): boolean {
  return originOf(envelope) !== null || failures.some(({ message }) => originOf(message) !== null)
}

/** What belongs together: a part of one message is worth nothing in another. */
function bindingOf(
  part: 'envelope' | 'payload',
  { id, application }: Pick<MessageToStore, 'id' | 'application'>,
): Binding {
  return [part, application, id]
}

function missing(keys: readonly (readonly [id: string, why: string])[]): NodosumError {
  const listed = keys.map(([id, why]) => `${id} (${why})`).join(', ')
  const message = `stored messages need a key that is missing: ${listed}`
  const details = { keys: keys.map(([id]) => id) }
  return new NodosumError('ERR_NODOSUM_PAYLOAD_KEY_MISSING', message, { details })
}
