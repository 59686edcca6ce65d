import type { AttachedConnection, Session } from '@nodosum/streams'
import type { ConnectionUse } from '@nodosum/transport'
import { isInternal } from '../base/internal-applications.ts'
import type { Sessions } from './sessions.ts'

/** Adapts a session to the interface through which the pool monitors and replaces its connection. */
export function useOf(
  session: Session,
  attached: AttachedConnection,
  { sessions, open }: Pick<Sessions, 'sessions' | 'open'>,
): ConnectionUse {
  const isInUse = (): boolean => session.attached === attached
  return {
    peer: session.peer,
    activity: () => (isInUse() ? session.activity : 0),
    isIdle: () => !isInUse() || session.isIdle,
    awaitsResponse: () => isInUse() && session.awaitsResponse,
    mayBackOffPings: () => session.isIdle,
    onNextActivity: (wake) => {
      if (isInUse()) session.onNextActivity = wake
      else wake()
    },
    // Session flow control guarantees that the peer will read all of these bytes.
    owed: () => ({
      waitingBytes: isInUse() ? attached.waitingBytes : 0,
      movedBytes: attached.movedBytes,
    }),
    retire: async () => session.retire(attached),
    askToReplace: () => session.askForRenewal(),
    abandon: (error) => {
      session.abandon(attached, error)
      void open(session.peer)
    },
    moveTo: (connection) => sessions.moveTo(session, connection),
    path: session,
  }
}

/** Number of lanes to inspect. It exceeds the number of internal lanes in a session. */
const lanesInspected = 64

/** Whether a user application has used a session, judging by its latest lanes. */
export function hasUserTraffic(session: Session): boolean {
  return session.snapshot(lanesInspected).lanes.some(({ application }) => !isInternal(application))
}
