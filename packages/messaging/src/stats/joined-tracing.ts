import type { Tracing } from '@nodosum/kernel'

/** Combines two tracers. Trace headers and log fields come from the first. */
export function joinedTracing(first: Tracing | null, second: Tracing | null): Tracing | null {
  if (first === null || second === null) return first ?? second
  return {
    sending: (call) => {
      const [one, other] = [first.sending(call), second.sending(call)]
      return {
        headers: one.headers,
        retried: (attempt, node, failure) => {
          one.retried(attempt, node, failure)
          other.retried(attempt, node, failure)
        },
        ended: (outcome, failure) => {
          one.ended(outcome, failure)
          other.ended(outcome, failure)
        },
      }
    },
    handling: (arrival) => {
      const [one, other] = [first.handling(arrival), second.handling(arrival)]
      return {
        get logFields() {
          return one.logFields
        },
        run: (call) => one.run(call),
        failed: (failure) => {
          one.failed(failure)
          other.failed(failure)
        },
        postponed: (delayMs) => {
          one.postponed?.(delayMs)
          other.postponed?.(delayMs)
        },
        ended: () => {
          one.ended()
          other.ended()
        },
      }
    },
    refused: (refusal) => {
      first.refused?.(refusal)
      second.refused?.(refusal)
    },
  }
}
