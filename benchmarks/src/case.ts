import type { LinkKind } from './link.ts'
import type { Work } from './subject.ts'

/** A case: `<subject>-<work>`, in its own pair of processes. */
export interface Case {
  readonly name: string
  readonly subject: string
  /** Cases in one group are compared, so their rounds are interleaved. */
  readonly group: string
  /** A competing product; omitted by `--peers none`. */
  readonly isPeer: boolean
  /** Omitted by `--brief`, and measured in fewer rounds. */
  readonly isLong?: boolean
  /** Omitted by `--brief`, because another case runs the same code, or it is slow to start and has no floor. */
  readonly isVariant?: boolean
  /** The link between the two processes. Without it, they use loopback. */
  readonly link?: LinkKind
  readonly unit:
    | 'msg/s'
    | 'MB/s'
    | 'ms'
    | 'ms/s'
    | 'req/s'
    | 'locks/s'
    | 'jobs/s'
    | 'events/s'
    | 'connections/s'
    | 'streams/s'
    | 'statements/s'
    | 'statements/job'
    | 'statements/event'
    | '% of a core'
    | 'of the ideal'
    | 'times'
    | 's'
    | 'KiB'
    | 'MiB'
    | 'µs'
  readonly work: Work
}
