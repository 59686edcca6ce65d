import type { ControlChannel, Logger, NodeId, Random, Scheduler } from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
import type { BackendProbe } from '../backends/backend.ts'
import type { QuorumOptions } from '../options.ts'
import type { VoterDisk } from '../ports.ts'
import type { VoteLimits } from '../registers/register-codec.ts'
import { type AccessGate, throwIfDenied } from './access-gate.ts'
import { announceIntent, probeVoters } from './ask-voters.ts'
import { ElectionService } from './election-service.ts'
import { type Intent, paxosResponse, type VoterRequest } from './messages.ts'
import { Registers } from './registers.ts'
import { RequestBatcher } from './request-batcher.ts'
import { VoterBackend } from './voter-backend.ts'
import { VoterService } from './voter-service.ts'

/** The dependencies that all parts of a quorum share. */
export interface CommonDependencies {
  readonly self: NodeId
  readonly process: string
  readonly options: QuorumOptions
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly gate: AccessGate | undefined
}

interface VotingSettings {
  readonly channel: ControlChannel
  readonly voters: readonly string[]
  readonly disk?: VoterDisk | undefined
  readonly others: () => readonly string[]
  readonly hasJoined?: () => boolean
  readonly isFirstEpoch?: (epoch: number) => Promise<boolean>
}

/** A node's part in the consensus: its access to the voters, and its own vote if it has one. */
export interface Voting {
  readonly backend: VoterBackend
  readonly registers: Registers
  readonly voters: VoterService
  readonly elections: ElectionService
  readonly isDurable: boolean
  announce(intent: Intent): Promise<void>
  probe(): Promise<BackendProbe>
  isVoter(nodeId: string): boolean
  countTables(tables: TableSizes): void
  close(): Promise<void>
}

/** The default disk, which stores nothing. After a restart, this node is admitted as a new voter. */
const memoryDisk: VoterDisk = {
  read: async () => ({ facts: null, votes: [] }),
  writeVote: async () => undefined,
  deleteVotes: async () => undefined,
  writeFacts: async () => undefined,
  close: async () => undefined,
}

export async function openVoting(
  common: CommonDependencies,
  given: VotingSettings,
  { votesPerMessage, keysPerMessage }: VoteLimits,
): Promise<Voting> {
  const { self, options, scheduler } = common
  const { channel, others, hasJoined, isFirstEpoch, disk = memoryDisk } = given
  const { timeoutMs } = options
  const send = async (node: string, requests: readonly VoterRequest[]) =>
    (await channel.request(node, requests, { timeoutMs })) as readonly unknown[]
  const batcher = new RequestBatcher({ send, batchMax: votesPerMessage, scheduler })
  // Not batched: these requests can fail, which would fail the whole batch.
  const ask = async (node: string, request: VoterRequest): Promise<unknown> =>
    node === self ? voters.answer(request) : throwIfDenied((await send(node, [request]))[0])
  const voters = await VoterService.open({
    ...common,
    voters: given.voters,
    disk,
    keysPerMessage,
    isFirstEpoch,
    ask,
  })
  const registers = new Registers({
    ...common,
    voters,
    others,
    ask: async (node, request) =>
      node === self
        ? voters.vote(request)
        : paxosResponse.parse(throwIfDenied(await batcher.add(node, request))),
  })
  const isDurable = disk !== memoryDisk
  const elections = new ElectionService({
    ...common,
    isDurable,
    voters,
    registers: {
      change: (key, change, more) =>
        registers.change(key, change, { ...more, isHousekeeping: true }),
    },
    ask,
    others,
    hasJoined,
  })
  channel.onRequest((requests, caller) =>
    Promise.all((requests as readonly unknown[]).map((request) => voters.answer(request, caller))),
  )
  const backend = new VoterBackend({ ...common, registers })
  return {
    ...{ backend, registers, voters, elections, isDurable },
    announce: (intent) => announceIntent(intent, voters.electorate, ask),
    probe: () => probeVoters(voters.electorate, ask),
    isVoter: (nodeId) => voters.electorate.names.includes(nodeId),
    countTables: (tables) => {
      for (const part of [registers, backend, elections]) part.countTables(tables)
      tables.add('registers', { size: voters.voter.registers, max: options.registersMax })
    },
    close: () => {
      elections.close()
      return voters.close()
    },
  }
}
