import { z } from 'zod'
import type { SecretSource } from '../contracts/secret-source.ts'

/** A branch of an option's union. It has no message, which would hide the other branches. */
export const secretSource: z.ZodType<SecretSource, SecretSource> = z
  .custom<SecretSource>(isSecretSource)
  .meta({ 'x-nodosum-type': 'SecretSource' })

/** Checks whether a value is a secret source rather than the secret itself. */
export function isSecretSource(value: unknown): value is SecretSource {
  return typeof (value as SecretSource | null | undefined)?.read === 'function'
}
