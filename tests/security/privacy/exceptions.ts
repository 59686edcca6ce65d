import type { Outputs } from './outputs.ts'

/** Each is a row of "Exceptions" in docs/production/privacy.md, which has its reason. */
const exceptions: readonly RegExp[] = [
  /^thrown in (err of handler\.failed|span status|span exception)$/,
  /^singletonError in (err of singleton\.failed|health)$/,
  // The name of a lock or a register.
  /^name in (log |err of |metrics$|bundle$|\/)/,
]

/** The canaries in places where the threat model does not allow them, each with an excerpt. */
export function leaksOf(outputs: Outputs): string[] {
  return [...outputs.found()]
    .filter(([finding]) => !exceptions.some((pattern) => pattern.test(finding)))
    .map(([finding, excerpt]) => `${finding}: ${excerpt}`)
}
