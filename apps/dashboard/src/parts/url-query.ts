type Values = Readonly<Record<string, string | null | undefined>>

/** Appends parameters to a route or a URL fragment. An empty value removes its parameter from `current`. */
export function withQuery(path: string, change: Values, current?: URLSearchParams): string {
  const query = new URLSearchParams(current)
  for (const [name, value] of Object.entries(change)) {
    if (value) query.set(name, value)
    else query.delete(name)
  }
  return query.size === 0 ? path : `${path}?${query}`
}
