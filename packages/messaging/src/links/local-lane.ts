import type { ErrorCode, NodosumError } from '@nodosum/kernel'
import type { Environment } from '../environment/environment.ts'
import type { Session } from '../ports.ts'
import type { Handlers } from '../receive/handlers.ts'
import type { JobBridge } from '../receive/job-bridge.ts'

/** Calls that this node makes to itself without frames. They end with its session, as the calls of a peer do. */
export interface LocalLane {
  readonly session: Session
  readonly inFlight: number
  readonly notStarted: number
  /** Whether no handler is running or due. */
  readonly isIdle: boolean
  readonly hasBacklog: boolean
  /** Called when the session has ended. */
  lost(reason: NodosumError): void
  abort(code: ErrorCode): void
}

export type LocalLaneClass<Lane extends LocalLane> = new (
  session: Session,
  name: string,
  handlers: Handlers,
  environment: Environment,
  bridge: JobBridge,
) => Lane
