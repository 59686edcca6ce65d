import { createSecretKey, hkdfSync, type KeyObject, randomBytes } from 'node:crypto'
import { BoundedMap, type KeyProvider, NodosumError, type TableSizes } from '@nodosum/kernel'
import { inRootContext } from '@nodosum/kernel/node'

/** How often the current key is asked for. */
const currentForMs = 60_000

/** A key that is missing is asked for again after this time. */
const missingForMs = 5_000

/** How long the provider may take. */
const answerMs = 10_000

/** Keys of the provider that are remembered, and those that are derived from them. */
const secretsMax = 100
const derivedMax = 1_000

/** After this many messages another key is derived: random nonces are safe for 2^32 texts. */
const messagesMax = 2 ** 20

const secretBytes = 32
const saltBytes = 16
const checkBytes = 8
const idForm = /^[\x21-\x7e]{1,256}$/

/** What encrypts: a key that is derived from one of the provider. */
export interface DerivedKey {
  /** Of the key of the provider. */
  readonly id: string
  /** The salt, and a check value that tells another key with the same id. */
  readonly mark: string
  readonly cipherKey: KeyObject
}

interface Secret {
  /** A text says why there is none. */
  readonly found: Promise<KeyObject | string>
  readonly untilMs: number
}

/** The keys of a provider, and what is derived from them. */
export class PayloadKeys {
  /** Why the current key could not be asked for, when that was last tried. */
  problem: NodosumError | null = null
  readonly #provider: KeyProvider
  readonly #secrets = new BoundedMap<string, Secret>(secretsMax)
  readonly #derived = new BoundedMap<string, DerivedKey>(derivedMax)
  #current: { readonly secret: KeyObject; key: DerivedKey } | null = null
  #messages = 0
  #askAgainMs = 0
  #asking: Promise<DerivedKey> | null = null

  constructor(provider: KeyProvider) {
    this.#provider = provider
  }

  countTables(tables: TableSizes): void {
    tables.add('payload_keys', this.#secrets)
    tables.add('derived_payload_keys', this.#derived)
  }

  /** For a new message; at once, except for the first. @throws `PAYLOAD_KEY_MISSING` */
  current(): DerivedKey | Promise<DerivedKey> {
    const current = this.#current
    if (current === null) return this.#ask()
    // It cannot reject while there is a key.
    if (performance.now() >= this.#askAgainMs) void this.#ask()
    this.#messages += 1
    if (this.#messages === messagesMax) this.#use(current.key.id, current.secret)
    return current.key
  }

  /** The key that has this mark. A text says why there is none. */
  async find(id: string, mark: string): Promise<DerivedKey | string> {
    const name = `${id} ${mark}`
    const known = this.#derived.get(name)
    if (known !== undefined) return known
    const secret = await this.#secretOf(id)
    if (typeof secret === 'string') return secret
    const key = derived(id, secret, Buffer.from(mark, 'base64url').subarray(0, saltBytes))
    if (key.mark !== mark) return 'payloadKeys has another key with this id'
    this.#derived.setNewest(name, key)
    return key
  }

  /** Resolves when nobody waits for the current key any more. */
  async settled(): Promise<void> {
    await this.#asking?.catch(() => undefined)
  }

  #ask(): Promise<DerivedKey> {
    this.#asking ??= this.#renewed().finally(() => {
      this.#asking = null
    })
    return this.#asking
  }

  async #renewed(): Promise<DerivedKey> {
    this.#askAgainMs = performance.now() + currentForMs
    try {
      const { id, secret } = (await inTime(() => this.#provider.current())) ?? {}
      if (typeof id !== 'string' || !idForm.test(id)) {
        throw new Error('its id must have 1 to 256 printable ASCII characters, and no space')
      }
      const key = secretOf(secret)
      this.problem = null
      const current = this.#current
      return current?.key.id === id && current.secret.equals(key) ? current.key : this.#use(id, key)
    } catch (error) {
      const kept = this.#current?.key
      const rest = kept === undefined ? '' : `; the key ${kept.id} stays in use`
      const message = `payloadKeys.current() has no key: ${(error as Error).message}${rest}`
      this.problem = new NodosumError('ERR_NODOSUM_PAYLOAD_KEY_MISSING', message, { cause: error })
      if (kept !== undefined) return kept
      throw this.problem
    }
  }

  #use(id: string, secret: KeyObject): DerivedKey {
    const key = derived(id, secret, randomBytes(saltBytes))
    this.#current = { secret, key }
    this.#messages = 0
    this.#secrets.setNewest(id, { found: Promise.resolve(secret), untilMs: Infinity })
    return key
  }

  async #secretOf(id: string): Promise<KeyObject | string> {
    const known = this.#secrets.get(id)
    if (known !== undefined && performance.now() < known.untilMs) return await known.found
    const found = inTime(() => this.#provider.byId(id))
      .then((secret) => (secret == null ? 'payloadKeys does not know it' : secretOf(secret)))
      .catch((error: unknown) => `payloadKeys.byId() failed: ${(error as Error).message}`)
    this.#secrets.setNewest(id, { found, untilMs: Infinity })
    const secret = await found
    if (typeof secret === 'string') {
      this.#secrets.setNewest(id, { found, untilMs: performance.now() + missingForMs })
    }
    return secret
  }
}

function derived(id: string, secret: KeyObject, salt: Uint8Array): DerivedKey {
  const length = secretBytes + checkBytes
  const bytes = Buffer.from(hkdfSync('sha256', secret, salt, 'nodosum stored messages', length))
  const mark = Buffer.concat([salt, bytes.subarray(secretBytes)]).toString('base64url')
  const cipherKey = createSecretKey(bytes.subarray(0, secretBytes))
  bytes.fill(0)
  return { id, mark, cipherKey }
}

/** The caller may overwrite his bytes afterwards. */
function secretOf(bytes: unknown): KeyObject {
  if (bytes instanceof Uint8Array && bytes.length === secretBytes) return createSecretKey(bytes)
  throw new Error(`its secret must be a Uint8Array of ${secretBytes} bytes`)
}

/** What the provider answers. @throws what it throws, and when it takes too long */
async function inTime<Answer>(ask: () => Answer | PromiseLike<Answer>): Promise<Answer> {
  const late = Promise.withResolvers<never>()
  const timer = setTimeout(() => {
    late.reject(new Error(`no answer within ${answerMs / 1_000} s`))
  }, answerMs)
  try {
    // The answer serves all senders, so the provider must not see the context of the first one.
    return await Promise.race([inRootContext(ask), late.promise])
  } finally {
    clearTimeout(timer)
  }
}
