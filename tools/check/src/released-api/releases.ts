/** A released commit, whose declared API must stay. */
export interface Release {
  readonly commit: string
  /** Removals that cannot be undone, as the check reports them, each with its reason. */
  readonly exceptions: Readonly<Record<string, string>>
}

/** Each release adds its commit. */
export const releases: readonly Release[] = [
  {
    commit: 'a5193f6',
    exceptions: {
      '@nodosum/streams: SessionTable.constructor(rules)':
        'A hook with which tests planted faults in the protocol. No entry exported its type or its default.',
      '@nodosum/messaging: Application.policy.quotas.admit().limit, as string':
        'The release 6894512 declares an object here, and the member cannot be both.',
    },
  },
  { commit: '6894512', exceptions: {} },
]
