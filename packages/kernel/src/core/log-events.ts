const events = {
  'access.denied': {
    levels: ['warn'],
    meaning:
      '`access.rules` denied a call. With `access.dryRun` the call was handled, and the line has `dry_run: true`.',
  },
  'access.ineffective': {
    levels: ['warn'],
    meaning: 'A name in the option `access` matches no application, method or possible caller.',
  },
  'access.server_denied': {
    levels: ['warn'],
    meaning:
      'A node runs an application whose `servedBy` does not name it. It gets no work, unless the line has `dry_run: true`.',
  },
  'admin.action': {
    levels: ['info'],
    meaning: 'An operator ran one of your `admin.actions` on a node.',
  },
  'admin.call': {
    levels: ['info'],
    meaning: 'An operator sent a request or message through the admin port.',
  },
  'admin.drain': {
    levels: ['info'],
    meaning: 'An operator drained a node through the admin port.',
  },
  'admin.listening': { levels: ['info'], meaning: 'The admin port is open.' },
  'admin.undrain': {
    levels: ['info'],
    meaning: 'An operator undid a drain through the admin port.',
  },
  'admission.failed': {
    levels: ['error'],
    meaning: 'The `admit` hook threw, so a node was rejected.',
  },
  'certificate.not_reloaded': {
    levels: ['warn'],
    meaning:
      'The `identity` files changed but are unusable, or a renewal failed. The node keeps its current certificate.',
  },
  'audit.failed': {
    levels: ['error'],
    meaning: 'The audit log cannot be written, or its old files cannot be deleted.',
  },
  'audit.head': {
    levels: ['info'],
    meaning: 'The sequence number and hash of the last audit record, logged hourly.',
  },
  'audit.mended': {
    levels: ['warn'],
    meaning: 'The audit log was repaired after a crash or an external modification.',
  },
  'certificate.reloaded': { levels: ['info'], meaning: 'The certificate was reloaded or renewed.' },
  'close.failed': { levels: ['error'], meaning: 'A component failed to close.' },
  'close.unfinished': {
    levels: ['warn'],
    meaning: 'The node closed while `count` handlers of `application` were running or queued.',
  },
  'config.changed': { levels: ['info'], meaning: '`node.reconfigure` changed options.' },
  'config.ineffective': {
    levels: ['warn'],
    meaning: 'A setting is valid, but probably lacks the intended effect.',
  },
  'connection.callback_failed': { levels: ['error'], meaning: 'A connection callback threw.' },
  'connection.closed': { levels: ['debug'], meaning: 'A connection closed cleanly.' },
  'connection.lost': { levels: ['debug'], meaning: 'A connection broke or failed to open.' },
  'connection.open': { levels: ['debug'], meaning: 'A connection opened.' },
  'connection.packet_size': {
    levels: ['debug'],
    meaning: 'The packet size for a peer changed.',
  },
  'connection.peer_busy': {
    levels: ['info'],
    meaning: 'A silent connection stays open, because the process of its peer is busy or paused.',
  },
  'connection.refused': {
    levels: ['warn'],
    meaning: 'A connection was rejected because of its certificate or a limit.',
  },
  'connection.replaced': { levels: ['info'], meaning: 'A connection was replaced by a new one.' },
  'connection.stalled': {
    levels: ['warn'],
    meaning: 'A connection was closed because the peer stopped responding.',
  },
  'detour.failed': { levels: ['debug'], meaning: 'The TCP fallback for gossip could not connect.' },
  'detour.introduced': { levels: ['info'], meaning: 'A node responds over TCP but not over UDP.' },
  'dial.failed': { levels: ['debug'], meaning: 'A connection attempt failed.' },
  'discovery.empty': {
    levels: ['debug', 'warn'],
    meaning: 'Discovery returned no address. It is a warning if the lookup failed.',
  },
  'discovery.failed': {
    levels: ['warn'],
    meaning: 'This node could not deregister from discovery, or delete the records of dead nodes.',
  },
  'discovery.found': { levels: ['debug'], meaning: 'The result of discovery has changed.' },
  'discovery.mistakes': {
    levels: ['warn'],
    meaning: 'Discovery skipped entries that are not valid addresses.',
  },
  'drain.own_calls': {
    levels: ['warn'],
    meaning:
      'After half of its time, a drain is waiting only for `count` calls that this node has made.',
  },
  'gossip_key.installed': {
    levels: ['info', 'warn'],
    meaning: 'A gossip key was installed; `warn` if some members lack it.',
  },
  'gossip_key.removed': {
    levels: ['info', 'warn'],
    meaning: 'A gossip key was removed; `warn` if some members still have it.',
  },
  'gossip_key.used': {
    levels: ['info', 'warn'],
    meaning: 'Gossip switched to another key; `warn` if some members did not.',
  },
  'gossip_keys.changed': { levels: ['info'], meaning: 'A member changed the gossip keys.' },
  'gossip_keys.damaged': { levels: ['warn'], meaning: 'The saved gossip keys cannot be read.' },
  'gossip_keys.followed': {
    levels: ['info'],
    meaning: "This node adopted a member's gossip keys.",
  },
  'gossip_keys.not_compared': {
    levels: ['debug'],
    meaning: 'Two nodes could not compare their gossip keys.',
  },
  'gossip_keys.not_kept': { levels: ['error'], meaning: 'The gossip keys could not be saved.' },
  'gossip_keys.outdated': {
    levels: ['warn'],
    meaning: 'The options contain a gossip key that the cluster has removed.',
  },
  'handler.failed': { levels: ['warn'], meaning: 'An application handler threw.' },
  'hub.circuit_failed': {
    levels: ['error'],
    meaning: 'A connection through a hub was closed after an internal error. Its session resumes.',
  },
  'hub.link_failed': {
    levels: ['debug'],
    meaning: 'A hub and a member could not connect. Other hubs or a direct connection are used.',
  },
  'hub.record_invalid': {
    levels: ['warn'],
    meaning: 'A member sent an invalid record on its link to a hub, which counts toward its ban.',
  },
  'hub.route_stalled': {
    levels: ['info'],
    meaning:
      'A node was silent through one hub but answered through another, so its session moved.',
  },
  'idempotency.caller_unknown': {
    levels: ['warn'],
    meaning:
      'A call with an idempotency key has headers but no known name of a caller, so its repeats must have the same `header_names` and values. Set `idempotencyCallerNames`. Logged once per application.',
  },
  'idempotency.copies_dropped': {
    levels: ['warn'],
    meaning:
      "A node's idempotency keys and its copies of others filled twice `idempotencyBytesMax`, so it dropped copies that had not expired. Their repeats may run again. `count` is the total so far.",
  },
  'job.rate_unused': {
    levels: ['warn'],
    meaning:
      'A job has no group, so the `groupRate` of its contract does not limit it. Logged once for each method.',
  },
  'job.replaced': {
    levels: ['warn'],
    meaning:
      'A job that has failed is not retried, because its id has been enqueued again with `replace`.',
  },
  'job.slots_busy': {
    levels: ['warn'],
    meaning:
      'The backlog of `application` is growing while a worker uses all its default slots. Raise `handlerConcurrencyMax`, or add workers. Logged once per backlog.',
  },
  'job.subscriber_missed': {
    levels: ['warn'],
    meaning:
      "A client's transaction ended before its `emit` could store the job of a subscriber that the servers have added.",
  },
  'job.unusable': {
    levels: ['warn'],
    meaning:
      'The first stored job of a method cannot run: its payload does not fit the schema, or no worker has the method.',
  },
  'join.outsiders': {
    levels: ['warn'],
    meaning:
      'This node has `join.alone`, and uses a feature that cannot cover the other processes on its database.',
  },
  'join.refused': { levels: ['warn'], meaning: 'A member rejected this node.' },
  'join.waiting': {
    levels: ['warn'],
    meaning: 'This node is still waiting to join a cluster; the message says why.',
  },
  'lock.delayed': {
    levels: ['info'],
    meaning: 'The voters started with empty disks, and grant no lock until one lease has passed.',
  },
  'lock.delays_drain': {
    levels: ['warn'],
    meaning: 'A drain is waiting for this node to release the `locks` that it holds.',
  },
  'lock.fallback': {
    levels: ['warn'],
    meaning: 'In development, none of the voters is running, so a store holds the locks.',
  },
  'lock.kept': {
    levels: ['warn'],
    meaning: 'A lock could not be released; it becomes free when its lease expires.',
  },
  'lock.lost': { levels: ['warn'], meaning: 'This node lost a lock.' },
  'lock.not_renewed': { levels: ['warn'], meaning: 'A lease renewal failed and will be retried.' },
  'lock.revoked': { levels: ['warn'], meaning: 'An operator revoked a lock through this node.' },
  'log.limited': {
    levels: ['info', 'warn', 'error'],
    meaning:
      'The rate limit suppressed log lines of one event. Logged at the level of the suppressed lines.',
  },
  'log.sampled': {
    levels: ['debug'],
    meaning: '`debugLogSampling` left out debug lines of one event.',
  },
  'member.alive': { levels: ['info'], meaning: 'A member has recovered, or its drain was undone.' },
  'member.draining': { levels: ['info'], meaning: 'A member is draining.' },
  'member.failed': { levels: ['warn'], meaning: 'A member was declared failed.' },
  'member.gone': {
    levels: ['info'],
    meaning: 'A failed member has ended for good. `reason` names the evidence.',
  },
  'member.joined': { levels: ['info'], meaning: 'A member joined.' },
  'member.left': { levels: ['info'], meaning: 'A member left gracefully.' },
  'member.not_removed': {
    levels: ['warn'],
    meaning: 'A running member denied its removal by this node.',
  },
  'member.restarted': { levels: ['info'], meaning: 'A member restarted as a new process.' },
  'member.suspect': { levels: ['warn'], meaning: 'A member is not responding.' },
  'member.updated': {
    levels: ['debug'],
    meaning: "A member's tags, applications or addresses changed.",
  },
  'message.discarded': {
    levels: ['info'],
    meaning:
      'The copy of a durable broadcast has expired, and its member, which had no data directory, has not returned.',
  },
  'message.dead': {
    levels: ['warn'],
    meaning: 'A job was moved to the dead-letter queue.',
  },
  'message.dropped': {
    levels: ['warn'],
    meaning:
      '`count` accepted messages of `application` and `method` reached no handler, or may not have. `code` is the cause. Logged at most every 10 s for each method and code.',
  },
  'message.forgotten': {
    levels: ['warn'],
    meaning: 'Dead letters were deleted by the retention limits; `count` has the number.',
  },
  'message.missed': {
    levels: ['warn'],
    meaning: 'This node may have missed broadcasts from `peer_id`, and emits `away`.',
  },
  'message.replay_skipped': {
    levels: ['warn'],
    meaning:
      'A replay has left out `count` dead letters, because each ran a step after `isLastAttempt` was true. `messageIds` has the first ten.',
  },
  'message.replayed': {
    levels: ['info'],
    meaning: 'Dead letters were requeued; `count` has the number.',
  },
  'message.stranded': {
    levels: ['warn'],
    meaning:
      '`count` jobs have no node to run them: a drain has left them on this disk, or a stopped cluster has left them in the database.',
  },
  'message.purged': {
    levels: ['warn'],
    meaning: 'Dead letters were purged; `count` has the number.',
  },
  'node.closed': { levels: ['info'], meaning: 'This node closed.' },
  'node.failed': { levels: ['error'], meaning: 'This node closed after a fatal error.' },
  'packet.refused': { levels: ['warn'], meaning: 'Gossip packets were rejected.' },
  'peer.excluded': {
    levels: ['warn'],
    meaning:
      'A running node is no longer a member: its certificate is revoked, expired or untrusted, or `access.join` omits it.',
  },
  'peer.revoked': {
    levels: ['warn'],
    meaning: 'Connections to a node were closed because it or its certificate is revoked.',
  },
  'peer.untrusted': {
    levels: ['warn'],
    meaning: "This node and a peer cannot connect, because one rejects the other's certificate.",
  },
  'request.shed': {
    levels: ['warn'],
    meaning: 'A method is overloaded, and rejects calls that it would answer too late.',
  },
  'revocation.changed': { levels: ['info'], meaning: 'The revocation lists changed.' },
  'revocation.not_read': {
    levels: ['warn'],
    meaning: 'A file or URL in `revoked` is unusable. The previous list stays in effect.',
  },
  'revocation.not_saved': {
    levels: ['warn'],
    meaning:
      'The CRLs cannot be saved in `dataDirectory`. They stay in effect, and the write is retried.',
  },
  'route.ejected': {
    levels: ['warn'],
    meaning:
      'A node fails far more calls of a method than its peers, so this caller sends it only probes until it recovers.',
  },
  'schedule.failing': {
    levels: ['warn'],
    meaning: 'A schedule keeps failing or has fallen behind.',
  },
  'schedule.skipped': {
    levels: ['warn', 'debug'],
    meaning: 'A schedule skipped missed or overlapping ticks.',
  },
  'self.away': { levels: ['warn'], meaning: 'This node recovered from a pause or a partition.' },
  'self.suspected': {
    levels: ['warn'],
    meaning: 'Peers often suspect this node although it is running.',
  },
  'register.stale': {
    levels: ['warn'],
    meaning:
      'A watched register, or the decision of an atomic broadcast, cannot be read; the node retries.',
  },
  'relay.forwarding': {
    levels: ['debug'],
    meaning: 'This node is relaying a connection between two peers.',
  },
  'relay.needed': {
    levels: ['debug'],
    meaning: 'A node that is reached through a relay is still not directly reachable.',
  },
  'relay.refused': {
    levels: ['debug'],
    meaning: 'This node declined to relay a connection.',
  },
  'relay.used': {
    levels: ['info', 'debug'],
    meaning:
      'A node is reached through a relay, or through another hub because the link between a hub and a member has failed; `debug` in large clusters, where relays are normal.',
  },
  'server.cut_off': {
    levels: ['warn'],
    meaning:
      "A drain cut off connections of the application's HTTP server that did not end in time.",
  },
  'session.closed': { levels: ['info'], meaning: 'The session with a member ended.' },
  'session.failed': { levels: ['debug'], meaning: 'A session with a member could not be opened.' },
  'session.move_failed': {
    levels: ['warn'],
    meaning: 'A session could not move to another connection.',
  },
  'session.opened': { levels: ['info'], meaning: 'A session with a member opened.' },
  'session.redial_failed': { levels: ['debug'], meaning: 'A session could not reconnect.' },
  'session.refused': {
    levels: ['info', 'warn'],
    meaning:
      'A handshake failed; `info` if the peer disconnected first, as it does after a probe or when both ends have dialed.',
  },
  'singleton.failed': { levels: ['error'], meaning: "A singleton's function threw." },
  'singleton.failing': {
    levels: ['warn'],
    meaning: 'A singleton keeps crashing, or its lock is unavailable.',
  },
  'singleton.waits': { levels: ['debug'], meaning: 'A singleton is waiting for leadership.' },
  'snapshot.failed': { levels: ['error'], meaning: 'The membership file could not be saved.' },
  'snapshot.saved': { levels: ['info'], meaning: 'Saving the membership file works again.' },
  'snapshot.unusable': { levels: ['warn'], meaning: 'The membership file cannot be used.' },
  'state.discarded': {
    levels: ['warn'],
    meaning:
      'A callback of `state.use` threw, so its entry will be loaded again. At most one line in 10 s for each application; `count` is the number since the last.',
  },
  'state.lost': {
    levels: ['warn'],
    meaning: 'State per key could not be handed over or saved, so its next use loads it again.',
  },
  'state.unload_failed': {
    levels: ['error'],
    meaning:
      'The `unload` of a state threw. It is tried again, except after a `PermanentError`. At most one line in 10 s for each application.',
  },
  'store.damaged': {
    levels: ['error'],
    meaning: 'The job store was corrupt, and its file was renamed.',
  },
  'store.failed': {
    levels: ['error'],
    meaning:
      'Jobs are delayed because the store cannot be read or written, or its housekeeping has failed.',
  },
  'store.foreign': {
    levels: ['warn'],
    meaning:
      'The database belongs to members to which this process cannot authenticate. It runs no jobs and takes no locks.',
  },
  'store.migration_missing': {
    levels: ['warn'],
    meaning:
      'An optional PostgreSQL migration or an index could not be added; the message names the cause.',
  },
  'store.old_snapshot': {
    levels: ['warn'],
    meaning:
      'PostgreSQL cannot vacuum the rows of finished jobs; the message names what holds it back.',
  },
  'store.tables_changed': {
    levels: ['warn'],
    meaning:
      'The PostgreSQL tables were reset, or moved without their sequence; the message names the repair.',
  },
  'store.text_mode': {
    levels: ['warn'],
    meaning: 'The SQL client changes values, so the store transfers jobs as text.',
  },
  'store.waiting': {
    levels: ['warn'],
    meaning: 'A starting node is waiting for its database; the message names the cause.',
  },
  'streams.reaped': {
    levels: ['warn'],
    meaning: 'A leaked lane or session was closed.',
  },
  'takeover.waiting': {
    levels: ['info', 'warn'],
    meaning: 'The start waits for a port or file that another process holds; `info` in a worker.',
  },
  'task.failed': { levels: ['error'], meaning: 'A timer, a task or a listener threw.' },
  'tracer.failed': {
    levels: ['warn'],
    meaning: 'The registered OpenTelemetry tracer is unusable.',
  },
  'topic.gap': {
    levels: ['warn'],
    meaning: 'Subscriptions to a topic may have missed messages; `reason` has the cause.',
  },
  'transport.fallback': {
    levels: ['warn'],
    meaning: 'The connection to a node fell back to another transport.',
  },
  'transport.move_failed': {
    levels: ['debug'],
    meaning: 'A session could not move to the other transport, and stays on its connection.',
  },
  'transport.moved': {
    levels: ['info'],
    meaning:
      'A busy session moved to HTTP/2 to save CPU time, or back to QUIC because of packet loss.',
  },
  'transport.unavailable': {
    levels: ['info', 'warn'],
    meaning: 'QUIC failed to load; `info` unless QUIC was requested.',
  },
  'voter.no_disk': {
    levels: ['warn'],
    meaning: 'This voter has no `dataDirectory`, so it loses its votes at each restart.',
  },
  'voter.ready': {
    levels: ['info'],
    meaning: 'This node has started voting on locks and registers.',
  },
  'voter.waits': {
    levels: ['debug'],
    meaning: 'Too few voters respond to establish the voter set.',
  },
  'voters.changed': { levels: ['info'], meaning: 'The voter set changed.' },
  'voters.conflict': {
    levels: ['error'],
    meaning:
      'Two voter sets were founded separately. This node left the newer one, whose registers are lost.',
  },
  'voters.recovered': {
    levels: ['warn'],
    meaning: 'An operator replaced voters that had lost their majority.',
  },
  'voters.reduced': {
    levels: ['warn'],
    meaning: 'The voters were changed to a set that tolerates fewer failures.',
  },
  'voters.suspended': {
    levels: ['warn'],
    meaning:
      'Unreachable voters lose their vote until they return, so that released locks can be deleted.',
  },
  'voters.reset': {
    levels: ['warn'],
    meaning: 'The voters lost their disks and restarted with empty registers.',
  },
  'worker.adopted': {
    levels: ['info', 'warn'],
    meaning:
      'This worker took over `count` jobs from a data directory without a worker; `warn` if jobs or dead letters remain there.',
  },
  'worker.registry_failed': {
    levels: ['warn'],
    meaning:
      'The temporary directory is unusable, so workers cannot agree on ids, ports and directories.',
  },
} as const

/**
 * Every value of the `event` field in Nodosum's logs. Names are stable, so filters and alerts can rely on
 * them. `error`: a lasting failure. `warn`: investigate if it persists. `info`: a state change. `debug`:
 * individual connections and attempts. If an event has several levels, its meaning says when each applies.
 */
export const logEvents: {
  readonly [Event in LogEvent]: {
    readonly levels: (typeof events)[Event]['levels']
    readonly meaning: string
  }
} = events

/** A value of the field `event`. */
export type LogEvent = keyof typeof events
