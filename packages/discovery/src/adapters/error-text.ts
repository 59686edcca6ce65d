import { redactSecrets } from '@nodosum/kernel/internal'

const textLengthMax = 300

/** Converts any thrown value to a truncated string. Never throws. */
export function errorText(error: unknown): string {
  try {
    return redactSecrets(String(error)).slice(0, textLengthMax)
  } catch {
    // An object without a prototype, or with a toString that throws.
    return 'threw an unprintable value'
  }
}
