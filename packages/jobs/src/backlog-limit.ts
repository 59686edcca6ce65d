/** A `backlogToleratedMs` that the user has set also applies to a shrinking backlog, even if it equals the default. */

export const backlogToleratedMsDefault = 300_000

interface BacklogOptions {
  readonly backlogToleratedMs?: number | undefined
}

/** Marks parsed options if the user has given the default value, which parsing would hide. */
export function withBacklogLimit<Options extends BacklogOptions>(
  parsed: Options,
  given: BacklogOptions | undefined,
): Options {
  return given?.backlogToleratedMs === backlogToleratedMsDefault
    ? { ...parsed, hasBacklogLimit: true }
    : parsed
}

export function hasBacklogLimit(options: BacklogOptions): boolean {
  return options.backlogToleratedMs !== backlogToleratedMsDefault || 'hasBacklogLimit' in options
}
