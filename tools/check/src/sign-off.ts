/** Derives the sign-off of docs/readiness.yaml from the status of its requirements. */

/** An item of the checklist. It is complete when all its rows are done. */
interface Priority {
  readonly rank: string
  readonly item: string
  readonly rows: readonly string[]
  /** Takes the place of `rows` for an item that asks less than its nearest row. */
  readonly tests: readonly string[]
}

/** A condition for calling the system production ready. */
type Condition = { readonly condition: string; readonly note?: string | undefined } & (
  | { readonly rank: string; readonly share: number }
  /** `needs` names what no row can provide, such as a staging environment. */
  | { readonly rows: readonly string[]; readonly needs?: string | undefined }
)

export interface SignOff {
  readonly priorities: readonly Priority[]
  readonly signOff: readonly Condition[]
  readonly requirements: readonly { readonly id: string; readonly status: string }[]
}

interface Verdict {
  readonly condition: string
  readonly isMet: boolean
  readonly note: string
  readonly basis: string
}

/** Returns the requirements of a row, such as `5.1.4`, or of a whole section, such as `5.1`. */
function cited({ requirements }: SignOff, row: string): SignOff['requirements'] {
  return requirements.filter(({ id }) => id === row || id.startsWith(`${row}.`))
}

export function unfinished(ledger: SignOff, rows: readonly string[]): string[] {
  return rows
    .flatMap((row) => cited(ledger, row))
    .flatMap(({ id, status }) => (status === 'done' ? [] : id))
}

export function verdictsOf(ledger: SignOff): Verdict[] {
  return ledger.signOff.map((one) => {
    const { condition, note = '' } = one
    if ('rows' in one) {
      const { rows, needs } = one
      const isMet = needs === undefined && unfinished(ledger, rows).length === 0
      return { condition, isMet, note, basis: rows.concat(needs ?? []).join(', ') }
    }
    const items = ledger.priorities.filter(({ rank }) => rank === one.rank)
    const complete = items.filter(({ rows }) => unfinished(ledger, rows).length === 0).length
    return {
      condition,
      isMet: complete / items.length >= one.share,
      note: `${complete} of ${items.length} are complete. ${note}`,
      basis: `[${one.rank}](#priorities)`,
    }
  })
}

export function signOffProblems(ledger: SignOff): string[] {
  return [...ledger.priorities, ...ledger.signOff].flatMap((one) => {
    const name = 'item' in one ? one.item : one.condition
    return ('rows' in one ? one.rows : [])
      .filter((row) => cited(ledger, row).length === 0)
      .map((row) => `"${name}" cites ${row}, which does not exist`)
  })
}
