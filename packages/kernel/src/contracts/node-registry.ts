/** The record that a process publishes about itself. */
export interface NodeRegistration {
  readonly bootId: string
  readonly nodeId: string
  /** IP addresses, most likely to be reachable first. */
  readonly hosts: readonly string[]
  readonly port: number
  /** The ids of its gossip keys, the one in use first. They are not secret: every packet carries one. */
  readonly keyIds: readonly string[]
  /** Whether it has joined the cluster, or is about to form it. */
  readonly isMember: boolean
}

/** A stored record. */
export interface RegisteredNode extends NodeRegistration {
  /** The time since its last renewal, by the registry's clock. */
  readonly ageMs: number
  /** A value that changes with each renewal, so that a copy of the registry cannot pass for the original. */
  readonly renewal: string
  /** When it was read, by the registry's clock. */
  readonly clockMs: number
}

/** The record of a process that joins no cluster through the registry. */
interface AloneRecord extends Pick<NodeRegistration, 'bootId' | 'nodeId'> {
  /** Words without spaces for other such processes. `list` returns them as `hosts`. */
  readonly notes: readonly string[]
  readonly backdatedMs: number
  readonly expiryMs: number
}

/** A table in a shared store, through which the nodes of one cluster find each other. */
export interface NodeRegistry {
  /** Names the table in messages. */
  readonly description: string
  /** Creates or migrates the store's tables. */
  prepare(): Promise<void>
  /** Writes the record of this process. Every `list` that starts afterwards sees it. */
  renew(self: NodeRegistration): Promise<void>
  /** Returns the most recently renewed members and non-members, up to `limit` of each, in order of registration. */
  list(limit: number): Promise<readonly RegisteredNode[]>
  /** Does both in one step. Two processes that call it at once may each miss the other's renewal. */
  renewAndList(self: NodeRegistration, limit: number): Promise<readonly RegisteredNode[]>
  /**
   * Writes the record of a process that joins no cluster through this registry: no member, port 0, and dated
   * `backdatedMs` back. Deletes such records of others that have not been renewed for `expiryMs`.
   *
   * @internal
   */
  renewAlone(record: AloneRecord): Promise<void>
  /** Like `close`, but leaves this record behind until it expires. @internal */
  closeAlone(record: AloneRecord): Promise<void>
  /** Rejects with `CONFIG_INVALID` if the cluster's servers would not be listed: its name is unknown, or they have their own discovery. @internal */
  checkCluster(): Promise<void>
  /** Deletes the records that are older than `ageMs`. */
  prune(ageMs: number): Promise<void>
  /** Deletes the record of this process, if it has one, within a bounded time. Further calls do nothing. */
  close(): Promise<void>
}
