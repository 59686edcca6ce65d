import type { ElectorateFacts } from './core/electorate.ts'
import type { Vote } from './core/voter.ts'

/** Which disk this is, and who votes as far as it knows. */
export interface VoterFacts {
  readonly diskId: string
  readonly electorate: ElectorateFacts
  /** True once no lease from before the founding of these voters can be running. */
  readonly isGraceOver?: boolean
}

/** Where a voter keeps its votes. Writes take effect in their order. */
export interface VoterDisk {
  read(): Promise<{
    /** Null on an empty disk. */
    readonly facts: VoterFacts | null
    readonly votes: Iterable<readonly [key: string, vote: Vote]>
  }>
  /** Resolves when it survives a loss of power. */
  writeVote(key: string, vote: Vote): Promise<void>
  /** As `writeVote`. */
  writeFacts(facts: VoterFacts): Promise<void>
  close(): Promise<void>
}
