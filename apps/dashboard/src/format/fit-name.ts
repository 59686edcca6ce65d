/**
 * Breaks a name into at most `linesMax` lines, at a separator if possible. A name that is still too long loses its
 * middle, because the names of one deployment differ at the end.
 */
export function fitName(
  name: string,
  fits: (line: string) => boolean,
  linesMax: 1 | 2,
): readonly string[] {
  if (fits(name)) return [name]
  const splits = Array.from(
    { length: name.length },
    (_, at) => [name.slice(0, at), name.slice(at)] as const,
  )
  const end = `…${splits.find(([, tail]) => fits(`…${tail}`))?.[1] ?? ''}`
  if (linesMax === 1) return [end]
  const starts = splits.filter(([head]) => fits(head))
  const whole = starts.filter(([, tail]) => fits(tail))
  return (
    whole.findLast(([head]) => /[-._]$/.test(head)) ??
    whole.at(-1) ?? [starts.at(-1)?.[0] ?? '', end]
  )
}
