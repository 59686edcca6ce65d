/** Tags that a member must have, with their exact values. */
export type TagFilter = Readonly<Record<string, string>>

/** The subset of an application's members that a call is addressed to. */
export interface Group {
  readonly match: TagFilter
  /** Excludes members that have all of these tags. Null excludes none. */
  readonly except: TagFilter | null
}

export function hasTags(tags: TagFilter | undefined, filter: TagFilter): boolean {
  if (tags === undefined) return Object.keys(filter).length === 0
  for (const name in filter) {
    // The tags of members have U+FFFD in place of a lone surrogate.
    const key = name.toWellFormed()
    if (!Object.hasOwn(tags, key) || tags[key] !== filter[name]?.toWellFormed()) return false
  }
  return true
}

export function isInGroup(tags: TagFilter | undefined, { match, except }: Group): boolean {
  return hasTags(tags, match) && (except === null || !hasTags(tags, except))
}
