import type { SecretSource } from '../contracts/secret-source.ts'
import { NodosumError } from '../core/nodosum-error.ts'
import { inRootContext } from './root-context.ts'

/** How long a source may take. */
const readMs = 30_000

/** Most characters of a secret: a chain of certificates is long. */
const charactersMax = 1_048_576

/**
 * The secret itself, from wherever it is kept, without space around it.
 *
 * @param where the option that has it, such as `identity.key`
 * @throws `CONFIG_INVALID` with the reason, and never with the secret
 */
export async function readSecret(secret: string | SecretSource, where: string): Promise<string> {
  if (typeof secret === 'string') return secret
  const late = new AbortController()
  const timer = setTimeout(() => {
    late.abort(new Error(`it was not read within ${readMs / 1_000} s`))
  }, readMs)
  try {
    const aborted = new Promise<never>((_, reject) => {
      late.signal.addEventListener('abort', () => reject(late.signal.reason as Error))
    })
    const text = await Promise.race([inRootContext(() => secret.read(late.signal)), aborted])
    if (typeof text !== 'string') throw new Error('its source returned no text')
    if (text.trim() === '') throw new Error('its source returned an empty text')
    if (text.length > charactersMax) throw new Error('its source returned more than 1 MiB')
    return text.trim()
  } catch (error) {
    // Without the cause, which may say more than its message.
    const message = `${where} cannot be read: ${(error as Error).message}`
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, { details: { where } })
  } finally {
    clearTimeout(timer)
  }
}
