import { cohortTag } from '@nodosum/kernel/internal'
import type { TargetOptions as TagOptions, TargetRule } from '../base/target.ts'

/** Restricts a target rule to a subset of the members that run the application. */
export interface TargetRuleOptions extends TagOptions {
  /** Only members of this cohort. Fails with `NO_TARGET` if there are none. */
  readonly cohort?: string | undefined
}

/**
 * Targets a lightly loaded member that runs the application, possibly a different one on each attempt.
 * Unresponsive members are used only as a last resort.
 */
export function anyNode(options?: TargetRuleOptions): TargetRule {
  return { kind: 'any', key: null, ...withCohortTag(options) }
}

/**
 * Targets the ready member with the lowest estimated round-trip time, which is this node if it runs the
 * application. Members without an estimate rank after those with one, and other cohorts rank last. If a
 * request cannot reach one member, it tries the next nearest.
 */
export function nearest(options?: TargetRuleOptions): TargetRule {
  return { kind: 'nearest', key: null, ...withCohortTag(options) }
}

/**
 * Targets the member that owns `key`, by rendezvous hashing over those that run the application. A receiver
 * that no longer owns the key replies `NOT_OWNER` and the sender resolves it again, so calls reach the owner
 * during membership changes.
 *
 * @param key up to 1,024 bytes of UTF-8, such as an order id
 * @param options restricts the candidates, so every caller must pass the same options. `{ cohort }` gives the
 * key one owner per cohort
 */
export function ownerOf(key: string, options?: TargetRuleOptions): TargetRule {
  return { kind: 'owner', key, ...withCohortTag(options) }
}

/** Routing sees a member's cohort as one of its tags. */
function withCohortTag(options: TargetRuleOptions | undefined): TagOptions | undefined {
  if (options?.cohort === undefined) return options
  const { cohort, ...rest } = options
  return { ...rest, tags: { ...rest.tags, [cohortTag]: cohort } }
}
