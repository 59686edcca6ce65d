import { redactSecrets } from '@nodosum/kernel/internal'

/** The reasons why a node cannot join its cluster or reach a peer, most severe first. */
export const causes = [
  'wrong options',
  'wrong clock',
  'expired certificate',
  'revoked certificate',
  'wrong CA',
  'wrong secret',
  'wrong certificate',
  'taken port',
  'unusable address',
  'nothing discovered',
  'only small packets pass',
  'blocked TCP',
  'wrong gossip key',
  'blocked UDP',
  'wrong gossip key or blocked UDP',
  'no node there',
  'missing founders',
  'addresses without a node',
] as const

/** A machine-readable reason why a node cannot join. */
export type Cause = (typeof causes)[number]

/** The result of one check. */
export interface Finding {
  /** The subject of the check, such as `certificate` or `shop-2 at 10.0.0.2:6969`. */
  readonly check: string
  /** A `warning` does not prevent joining. */
  readonly status: 'ok' | 'warning' | 'problem'
  readonly text: string
  readonly cause: Cause | null
  readonly remedy: string | null
}

/** The overall result of all findings. */
export interface Conclusion extends Omit<Finding, 'check'> {
  readonly check: null
}

export function passed(check: string, text: string): Finding {
  return { check, status: 'ok', text: redactSecrets(text), cause: null, remedy: null }
}

export function problem(check: string, cause: Cause, text: string, remedy: string): Finding {
  return {
    check,
    status: 'problem',
    text: redactSecrets(text),
    cause,
    remedy: redactSecrets(remedy),
  }
}

export function warning(check: string, text: string, remedy: string | null): Finding {
  return { check, status: 'warning', text: redactSecrets(text), cause: null, remedy }
}
