export {
  AtomicCoordinator,
  type AtomicCoordinatorDependencies,
  type Committed,
  type Conclusion,
  type FrozenMember,
} from './atomic/atomic-coordinator.ts'
export {
  AtomicParticipant,
  type AtomicParticipantDependencies,
  type HeldMessage,
} from './atomic/atomic-participant.ts'
export { Decisions } from './atomic/decisions.ts'
export type { Changed } from './backends/backend.ts'
export type { Change } from './core/attempt.ts'
export type { PaxosRequest, PaxosResponse, Vote } from './core/voter.ts'
export type { Lease } from './locks/lease.ts'
export type { LeaseSet } from './locks/lease-set.ts'
export type { HeldLock } from './locks/lock-service.ts'
export {
  Locks,
  type LocksDependencies,
} from './locks/locks.ts'
export {
  Singleton,
  type SingletonContext,
  type SingletonDependencies,
} from './locks/singleton.ts'
export { type OpenQuorumOptions, openQuorum } from './open-quorum.ts'
export { type QuorumOptions, quorumOptions } from './options.ts'
export type { VoterDisk } from './ports.ts'
export type { LockSnapshot, Quorum, QuorumSnapshot, SingletonHandle } from './quorum.ts'
export type { Register } from './registers/register.ts'
export {
  ElectionService,
  type ElectionServiceDependencies,
} from './voters/election-service.ts'
export { Registers, type RegistersDependencies } from './voters/registers.ts'
export {
  VoterService,
  type VoterServiceDependencies,
} from './voters/voter-service.ts'
