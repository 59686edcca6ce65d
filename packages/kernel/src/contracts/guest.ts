import type { NodeId } from '../core/names.ts'
import type { MemberRecord } from './cluster-members.ts'

/** A part of a node that has work of its own, which a drain finishes or moves: topics, state per key, jobs, locks. */
export interface Guest {
  /** The number of its handlers and unread messages that a drain waits for, and counts in its report. */
  readonly inFlight: number
  /** Whether a drain must still wait for such work. When that may have changed, the guest notifies the node's `IdleWatch`. */
  has(work: GuestWork): boolean
  /** Called after the directory shows the change. */
  memberChanged(news: MemberNews): void
  drain(step: DrainStep): void
  /** Called just before a drain is announced. The returned function is called once, at its end. */
  watchDrain(): () => Partial<GuestReport>
  leave(step: LeaveStep): Promise<void>
  /** Rejects new calls with the error. The guest can still send until this returns. */
  close(error: Error): void
}

export type GuestWork =
  /** The program's code is running, and its calls cannot be told from new work. */
  | 'program'
  /** Work is about to start, or its outcome is being recorded. */
  | 'queue'
  /** Data has yet to reach another node. */
  | 'handover'
  /** After a pause, the peers have yet to confirm that its data is current. A draining node can no longer ask them. */
  | 'confirmation'

/** The steps of a drain, in their order. */
export type DrainStep =
  /** The node will close after this drain, but may still be closing its server. */
  | 'shutdown'
  /** The peers have been told. */
  | 'announced'
  /** The notice has ended, and the node rejects new work. */
  | 'cutOff'
  /** Repeated while the drain takes long enough to log why. */
  | 'slow'
  /** The node will close, and the work from before the cut-off has ended. */
  | 'quiet'
  /** The node serves again. */
  | 'undone'

/** The steps in which a node gives up what it has, in their order. Each starts when all guests have ended the one before. */
export type LeaveStep =
  /** A drain moves the work that waits, and shortly before its deadline also the work that runs. */
  | { readonly name: 'backlog' | 'running'; isOver(): boolean; leftMs(): number }
  /** Close hooks are about to run, and may close the database. Aborted code gets `waitMs` to react. */
  | {
      readonly name: 'beforeHooks'
      readonly waitMs: number
      readonly timeoutMs: number
      readonly closeByMs: number
    }
  | { readonly name: 'afterHooks'; readonly timeoutMs: number }
  /** The node closes, and its handlers have ended. After a failure, nothing is waited for. */
  | { readonly name: 'release'; readonly hasFailed: boolean }
  /** Data moves to its next owners. The program's callbacks may still run, and publish. */
  | { readonly name: 'handOver' }
  /** The last step as a member. */
  | { readonly name: 'signOff' }
  /** After `close`, once the sessions have ended. */
  | { readonly name: 'disconnected' }

export type MemberNews =
  /** `ready`: it has joined, restarted, returned or changed its applications. */
  | { readonly kind: 'ready' | 'draining' | 'gone' | 'sessionLost'; readonly node: NodeId }
  /** See `MemberObserver` for these. */
  | { readonly kind: 'changed'; readonly member: MemberRecord }
  | { readonly kind: 'ended'; readonly node: NodeId; readonly bootId: string }
  | { readonly kind: 'joined' | 'witnessed' | 'returned' }
  /** This node has announced other applications. */
  | { readonly kind: 'applications' }

/** What a guest adds to the report of a drain. */
export interface GuestReport {
  readonly isComplete: boolean
  readonly stateLost: number
  /** A function, because close hooks can still change it. */
  stored(): number
}
