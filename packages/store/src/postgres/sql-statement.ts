export type SqlRow = Readonly<Record<string, unknown>>

/** A statement in the forms that clients take. In each, a parameter that is used twice is bound twice. */
export interface Statement {
  /** For a tagged-template function. */
  readonly strings: TemplateStringsArray
  /** With the placeholders `$1`, `$2`… in ascending order, so that a wrapper may replace each by `?`. */
  readonly text: string
  /** The index of the value for each placeholder. */
  readonly indexes: readonly number[]
}

/** Has one entry for each statement of the store, per schema and cluster name. */
const statements = new Map<string, Statement>()

/** Parses SQL with the parameters `$1`, `$2`… Cached, because libraries use `strings` as a cache key. */
export function statementOf(sql: string): Statement {
  return statements.getOrInsertComputed(sql, () => {
    const source = withoutDollarQuotes(sql)
    const parts = source.split(/\$\d+/)
    return {
      strings: Object.freeze(Object.assign(parts, { raw: Object.freeze([...parts]) })),
      text: parts.reduce((text, part, at) => `${text}$${at}${part}`),
      indexes: [...source.matchAll(/\$(\d+)/g)].map(([, number]) => Number(number) - 1),
    }
  })
}

/**
 * Rewrites dollar-quoted strings, such as the body of a DO block, as escape strings. Sequelize takes a `$`
 * for a parameter even there, and Knex a `?`.
 */
function withoutDollarQuotes(sql: string): string {
  const hex = (character: string): string => `\\x${character.charCodeAt(0).toString(16)}`
  return sql.replace(
    /\$([a-z_]\w*|)\$(.*?)\$\1\$/gis,
    (_, _tag, body: string) => `E'${body.replace(/[\\$?]/g, hex).replaceAll("'", "''")}'`,
  )
}
