import { exitCodes } from './failure.ts'
import { invocation } from './invocation.ts'
import { printNotice } from './output.ts'
import { isPartial } from './partial-answer.ts'

/** The nodes that are missing from a result, each with the reason. */
export type Skipped = Readonly<Record<string, string>>

/** Returns the text for an empty result. `none` is only true if every process was asked. */
export function emptyText(none: string, skipped: Skipped): string {
  return Object.keys(skipped).length === 0 && !isPartial()
    ? none
    : 'None found, but the result is incomplete.'
}

/** Names the skipped nodes, and makes the command fail unless `isExpected` accepts every reason. */
export function reportSkipped(
  skipped: Skipped,
  isExpected: (reason: string) => boolean = () => false,
): void {
  for (const [node, reason] of Object.entries(skipped)) {
    printNotice(`Skipped ${node}: ${reason}`)
    if (!isExpected(reason)) invocation().exitCode = exitCodes.failed
  }
}

/** The command still succeeds, because running it again would give the same result. */
export function reportRestricted(isRestricted: true | undefined, what: string): void {
  if (isRestricted) printNotice(`Access rules may hide some ${what} from this node`)
}
