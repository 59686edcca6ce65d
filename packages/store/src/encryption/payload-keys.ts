import { createSecretKey, hkdfSync, type KeyObject, randomBytes } from 'node:crypto'
import { type KeyProvider, NodosumError } from '@nodosum/kernel'
import { BoundedMap, type TableSizes, within } from '@nodosum/kernel/internal'
import { systemScheduler } from '@nodosum/kernel/node'
import { inRootContext } from '@nodosum/kernel/node/internal'

/** How often the current key is refreshed from the provider. */
const refreshIntervalMs = 60_000

/** How long a failed key lookup is cached. */
const missingKeyCacheMs = 5_000

/** Cache sizes for provider keys and derived keys. */
const secretsMax = 100
const derivedMax = 1_000

/** Messages per derived key. Far below the 2^32 encryptions for which random nonces are safe. */
const messagesPerKeyMax = 2 ** 20

const secretBytes = 32
const saltBytes = 16
const checkBytes = 8
const keyIdPattern = /^[\x21-\x7e]{1,256}$/

/** An encryption key derived from a provider key. */
export interface DerivedKey {
  /** The id of the provider key. */
  readonly id: string
  /** The salt, plus a check value that detects a different provider key with the same id. */
  readonly mark: string
  readonly cipherKey: KeyObject
}

interface Secret {
  /** The key, or the reason why it is unavailable. */
  readonly found: Promise<KeyObject | string>
  readonly untilMs: number
}

/** Caches the provider's keys and the keys derived from them. */
export class PayloadKeys {
  /** The error from the last refresh of the current key; null if it succeeded. */
  problem: NodosumError | null = null
  readonly #timeoutMs: number
  readonly #provider: KeyProvider
  readonly #secrets = new BoundedMap<string, Secret>(secretsMax)
  readonly #derived = new BoundedMap<string, DerivedKey>(derivedMax)
  #current: { readonly secret: KeyObject; key: DerivedKey } | null = null
  #messages = 0
  #nextRefreshMs = 0
  #refreshing: Promise<DerivedKey> | null = null

  constructor(provider: KeyProvider, timeoutMs: number) {
    this.#timeoutMs = timeoutMs
    this.#provider = provider
  }

  countTables(tables: Pick<TableSizes, 'add'>): void {
    tables.add('payload_keys', this.#secrets)
    tables.add('derived_payload_keys', this.#derived)
  }

  /**
   * Returns the key for a new message, synchronously once the first key is loaded.
   *
   * @throws `PAYLOAD_KEY_MISSING`
   */
  current(): DerivedKey | Promise<DerivedKey> {
    const current = this.#current
    if (current === null) return this.#refresh()
    // Not awaited: once a key is loaded, the refresh never rejects.
    if (performance.now() >= this.#nextRefreshMs) void this.#refresh()
    this.#messages += 1
    if (this.#messages === messagesPerKeyMax) this.#use(current.key.id, current.secret)
    return current.key
  }

  /** Returns the key with this id and mark, or the reason why it is unavailable. */
  async find(id: string, mark: string): Promise<DerivedKey | string> {
    const name = `${id} ${mark}`
    const known = this.#derived.get(name)
    if (known !== undefined) return known
    const secret = await this.#secretOf(id)
    if (typeof secret === 'string') return secret
    const key = deriveKey(id, secret, Buffer.from(mark, 'base64url').subarray(0, saltBytes))
    if (key.mark !== mark) return 'payloadKeys returned a different key for this id'
    this.#derived.setNewest(name, key)
    return key
  }

  /** Resolves when no refresh of the current key is in flight. */
  async settled(): Promise<void> {
    await this.#refreshing?.catch(() => undefined)
  }

  #refresh(): Promise<DerivedKey> {
    this.#refreshing ??= this.#loadCurrent().finally(() => {
      this.#refreshing = null
    })
    return this.#refreshing
  }

  async #loadCurrent(): Promise<DerivedKey> {
    this.#nextRefreshMs = performance.now() + refreshIntervalMs
    try {
      const { id, secret } =
        (await callWithTimeout(this.#timeoutMs, () => this.#provider.current())) ?? {}
      if (typeof id !== 'string' || !keyIdPattern.test(id)) {
        throw new Error('the key id must be 1 to 256 printable ASCII characters without spaces')
      }
      const key = importSecret(secret)
      this.problem = null
      const current = this.#current
      return current?.key.id === id && current.secret.equals(key) ? current.key : this.#use(id, key)
    } catch (error) {
      const kept = this.#current?.key
      const rest = kept === undefined ? '' : `; still using key ${kept.id}`
      const message = `payloadKeys.current() failed: ${(error as Error).message}${rest}`
      this.problem = new NodosumError('ERR_NODOSUM_PAYLOAD_KEY_MISSING', message, { cause: error })
      if (kept !== undefined) return kept
      throw this.problem
    }
  }

  #use(id: string, secret: KeyObject): DerivedKey {
    const key = deriveKey(id, secret, randomBytes(saltBytes))
    this.#current = { secret, key }
    this.#messages = 0
    this.#secrets.setNewest(id, { found: Promise.resolve(secret), untilMs: Infinity })
    return key
  }

  async #secretOf(id: string): Promise<KeyObject | string> {
    const known = this.#secrets.get(id)
    if (known !== undefined && performance.now() < known.untilMs) return await known.found
    const found = callWithTimeout(this.#timeoutMs, () => this.#provider.byId(id))
      .then((secret) => (secret == null ? 'not found in payloadKeys' : importSecret(secret)))
      .catch((error: unknown) => `payloadKeys.byId() failed: ${(error as Error).message}`)
    this.#secrets.setNewest(id, { found, untilMs: Infinity })
    const secret = await found
    if (typeof secret === 'string') {
      this.#secrets.setNewest(id, { found, untilMs: performance.now() + missingKeyCacheMs })
    }
    return secret
  }
}

function deriveKey(id: string, secret: KeyObject, salt: Uint8Array): DerivedKey {
  const length = secretBytes + checkBytes
  const bytes = Buffer.from(hkdfSync('sha256', secret, salt, 'nodosum stored messages', length))
  const mark = Buffer.concat([salt, bytes.subarray(secretBytes)]).toString('base64url')
  const cipherKey = createSecretKey(bytes.subarray(0, secretBytes))
  bytes.fill(0)
  return { id, mark, cipherKey }
}

/** Copies the secret, because the caller may overwrite its buffer afterwards. */
function importSecret(bytes: unknown): KeyObject {
  if (bytes instanceof Uint8Array && bytes.length === secretBytes) return createSecretKey(bytes)
  throw new Error(`the secret must be a Uint8Array of ${secretBytes} bytes`)
}

/** Calls the provider. Rejects with the provider's error, or when the call times out. */
async function callWithTimeout<Result>(
  timeoutMs: number,
  call: () => Result | PromiseLike<Result>,
): Promise<Result> {
  // All senders share the result, so the provider must not run in the first sender's async context.
  const results = await within(systemScheduler(), timeoutMs, Promise.all([inRootContext(call)]))
  if (results === null) throw new Error(`timed out after ${timeoutMs / 1_000} s`)
  return results[0]
}
