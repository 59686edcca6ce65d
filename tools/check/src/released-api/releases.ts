/** A released commit, whose declared API must stay. */
export interface Release {
  readonly commit: string
  /** Breaks that cannot be undone, as the check reports them, each with its reason. */
  readonly exceptions: Readonly<Record<string, string>>
}

/** The first release. Every later one must work with its programs, data and protocol. */
export const firstRelease = 'a5193f6'
/** The last release without topics, job queues and locks on PostgreSQL. */
export const secondRelease = '6894512'
/** The last release without `job()`, job records, stored schedules and client nodes. */
export const thirdRelease = 'b3def7df'
/** The last release without job groups and lists of kept jobs. */
export const fourthRelease = '3039cf92'
/** The last release without hubs. */
export const sixthRelease = '0cb15abb'
/** The last release without limits for groups, and without migration 10. */
export const seventhRelease = '730ccf49'

const changedType = 'The release 6894512 declares an object here, and the member cannot be both.'
const ownCall = 'Required since 6894512. Only Nodosum makes this call.'
const standardSignal =
  'Since b3def7df a source receives the standard AbortSignal, and may rely on all of it.'

/**
 * Each release adds its commit at the end. The API check, `compat`, the chaos tests and the benchmarks' baseline
 * follow this list. A release needs a name above only if a test treats it differently from later ones.
 */
export const releases: readonly Release[] = [
  {
    commit: firstRelease,
    exceptions: {
      '@nodosum/streams: SessionTable.constructor(rules)':
        'A hook with which tests planted faults in the protocol. No entry exported its type or its default.',
      '@nodosum/streams: Carriage.attachment, as number': changedType,
      '@nodosum/streams: Carriage.start(#1).attachment, as number': changedType,
      '@nodosum/streams: Carriage.start(#1).dialer':
        'Part of the object in `attachment` since 6894512. Only the handshake creates this argument.',
      '@nodosum/streams: Carriage.start(#1).peer.features': ownCall,
    },
  },
  {
    commit: secondRelease,
    exceptions: {
      '@nodosum/kernel: SecretSource.read(signal).onabort': standardSignal,
      '@nodosum/kernel: SecretSource.read(signal).dispatchEvent': standardSignal,
      '@nodosum/kernel: SecretSource.read(signal).addEventListener(listener)(evt)': standardSignal,
    },
  },
  { commit: thirdRelease, exceptions: {} },
  { commit: fourthRelease, exceptions: {} },
  { commit: 'f2c4a8b8', exceptions: {} },
  { commit: sixthRelease, exceptions: {} },
  { commit: seventhRelease, exceptions: {} },
]

export const releasedCommits: readonly string[] = releases.map(({ commit }) => commit)
/** CI compares with this release. `npm run test:release` also covers the earlier ones. */
export const lastRelease = releasedCommits.at(-1) as string

/**
 * Returns a release and all later ones, oldest first.
 *
 * @throws if the commit is not in the list
 */
export function releasesFrom(commit: string): readonly string[] {
  const index = releasedCommits.indexOf(commit)
  if (index === -1) throw new Error(`${commit} is not in the list of releases`)
  return releasedCommits.slice(index)
}
