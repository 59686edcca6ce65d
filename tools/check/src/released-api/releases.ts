/** A released commit, whose declared API must stay. */
export interface Release {
  readonly commit: string
  /** Removals that cannot be undone, as the check reports them, each with its reason. */
  readonly exceptions: Readonly<Record<string, string>>
}

const changedType = 'The release 6894512 declares an object here, and the member cannot be both.'

/** Each release adds its commit at the end. */
export const releases: readonly Release[] = [
  {
    commit: 'a5193f6',
    exceptions: {
      '@nodosum/streams: SessionTable.constructor(rules)':
        'A hook with which tests planted faults in the protocol. No entry exported its type or its default.',
      '@nodosum/messaging: Application.policy.quotas.admit().limit, as string': changedType,
      '@nodosum/streams: Carriage.attachment, as number': changedType,
      '@nodosum/streams: Carriage.start(#1).attachment, as number': changedType,
      '@nodosum/streams: Carriage.start(#1).dialer':
        'Part of the object in `attachment` since 6894512. Only the handshake creates this argument.',
    },
  },
  { commit: '6894512', exceptions: {} },
  { commit: 'b3def7df', exceptions: {} },
]
