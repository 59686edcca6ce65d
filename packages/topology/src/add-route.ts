import type { ByteStream, NodeId } from '@nodosum/kernel'

interface Attached {
  readonly connection: object
}

interface Session {
  readonly attached: Attached | null
}

interface Tunnel {
  readonly bytes: ByteStream
}

interface Route {
  dial?(peer: NodeId): object | null
  takeTunnel?(session: Session, tunnel: Tunnel): boolean
  carries?(connection: object): boolean
  attached?(session: Session, attached: Attached): void
  close?(): void
}

/** The hooks of a session table. Only that of `openSessions` has `dial` and `close` among them. */
interface Hooks {
  onTunnel: ((session: Session, tunnel: Tunnel) => void) | null
  onAttached: ((session: Session, attached: Attached) => void) | null
  isTunnelled: ((session: Session) => boolean) | null
  dial(peer: NodeId, options: object): Promise<object>
  close(): Promise<void>
}

/** Registers hubs or relays with the session table. */
export function addRoute<Given extends Route>(
  sessions: { addRoute?(route: Given): void },
  route: NoInfer<Given>,
): void {
  if (sessions.addRoute === undefined) wrapHooks(sessions as Hooks, route)
  else sessions.addRoute(route)
}

/** A program may bring a table of its own, or of an earlier release, which has only the hooks. */
function wrapHooks(table: Hooks, { dial, takeTunnel, carries, attached, close }: Route): void {
  const earlier = { ...table }
  if (takeTunnel !== undefined) {
    table.onTunnel = (session, tunnel) => {
      if (takeTunnel(session, tunnel)) return
      if (earlier.onTunnel) earlier.onTunnel(session, tunnel)
      else tunnel.bytes.reset(0)
    }
  }
  if (carries !== undefined) {
    table.isTunnelled = (session) =>
      (session.attached !== null && carries(session.attached.connection)) ||
      earlier.isTunnelled?.(session) === true
  }
  if (attached !== undefined) {
    table.onAttached = (session, connection) => {
      attached(session, connection)
      earlier.onAttached?.(session, connection)
    }
  }
  if (dial !== undefined) {
    const dialDirectly = table.dial.bind(table)
    table.dial = async (peer, options) => dial(peer) ?? (await dialDirectly(peer, options))
  }
  if (close !== undefined) {
    const closeSessions = table.close.bind(table)
    table.close = () => closeSessions().finally(close)
  }
}
