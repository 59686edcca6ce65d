/** The services that a web server gets from either Nodosum or Redis. */
import type { ServerOptions } from 'socket.io'

export interface BackendSettings {
  readonly name: string
  /** Shared by the processes of a case. */
  readonly directory: string
  /** The port of the Redis server, if any. */
  readonly port: number
}

export interface RoomEvent {
  /** Counts the events of one room, from 0. */
  readonly sequence: number
  readonly text: string
}

export interface Backend {
  /** Resolves when this many servers are connected. */
  waitForServers(count: number): Promise<void>
  publish(room: string, event: RoomEvent): Promise<unknown>
  subscribe(room: string, handle: (event: RoomEvent) => void): Promise<unknown>
  publishBytes(room: string, bytes: Buffer): Promise<unknown>
  subscribeBytes(room: string, handle: (bytes: Buffer) => void): Promise<unknown>
  createSocketIoAdapter(): Promise<ServerOptions['adapter']>
  /** Creates an initialised store of express-rate-limit. */
  createLimitStore(windowMs: number): Promise<LimitStore>
}

export interface LimitStore {
  increment(key: string): Promise<{ readonly totalHits: number }>
}

/** @param fail fails the case, for example at a gap */
export type OpenBackend = (
  settings: BackendSettings,
  fail: (error: unknown) => void,
) => Promise<Backend>
