/** Runs statements on Prisma 8, which takes plans instead of SQL, and decodes only the columns that a plan declares. */
import { type SqlRow, type Statement, statementOf } from './sql-statement.ts'
import { decodeRows, returningText } from './text-mode.ts'

interface RawSql {
  returns(codec: string): unknown
  returnsRow(columns: Readonly<Record<string, string>>): { build(): unknown }
  affectedCount(): { build(): unknown }
}

/** A client of `@prisma/orm-postgres`, or one of its transactions. */
export interface PlanClient {
  readonly raw: { sql(strings: TemplateStringsArray, ...values: unknown[]): RawSql }
  query(plan: unknown): PromiseLike<readonly SqlRow[]>
  execute(plan: unknown): PromiseLike<unknown>
  /** Only a transaction has it. */
  readonly invalidated?: boolean
}

const textCodec = 'pg/text@1'

/** The form of each statement that returns its rows as one text column. Null if it returns no rows. */
const rowForms = new WeakMap<Statement, Statement | null>()

export async function runPlan(
  client: PlanClient,
  statement: Statement,
  values: unknown[],
): Promise<readonly SqlRow[]> {
  const { raw } = client
  // Prisma infers no codec for null.
  const bound = values.map((value) => value ?? raw.sql`NULL`.returns(textCodec))
  const rowForm = rowForms.getOrInsertComputed(statement, rowFormOf)
  if (rowForm === null) {
    // With the option `cursor`, `query` would open a transaction, in which VACUUM cannot run.
    const command = raw.sql(statement.strings, ...bound).affectedCount()
    await client.execute(command.build())
    return []
  }
  const query = raw.sql(rowForm.strings, ...bound).returnsRow({ encoded: textCodec })
  return decodeRows(await client.query(query.build()))
}

function rowFormOf(statement: Statement): Statement | null {
  const text = statement.text.trimStart()
  const isQuery = /^(WITH|SELECT|INSERT|UPDATE|DELETE)\b/.test(text)
  const returning = isQuery ? returningText(text, 'planned') : null
  return returning === null ? null : statementOf(returning)
}
