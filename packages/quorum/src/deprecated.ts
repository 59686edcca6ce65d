import type { PaxosRequest, PaxosResponse } from './core/voter.ts'
import type { VoterSetRecord } from './core/voter-set.ts'
import type { SingletonContext } from './locks/singleton.ts'

/** @deprecated Use `PaxosRequest`. */
export type Question = PaxosRequest
/** @deprecated Use `PaxosResponse`. */
export type Answer = PaxosResponse
/** @deprecated Use `VoterSetRecord`. */
export type ElectorateFacts = VoterSetRecord
/** @deprecated Use `SingletonContext`. */
export type Turn = SingletonContext
