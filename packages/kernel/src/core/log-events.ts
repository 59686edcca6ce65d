/**
 * Every value of the field `event` in the log lines of Nodosum. Filters and alerts can rely on it: a name
 * keeps its meaning. `warn`: somebody should look at it, if it persists. `error`: something has failed
 * and stays so. `info`: a change that explains others. `debug`: single connections and attempts.
 * An event has two levels if its meaning says when.
 */
export const logEvents = {
  'access.denied': {
    levels: ['warn'],
    meaning:
      '`access.rules` refused a call. With `access.dryRun` it was handled, and the line says `dry_run: true`.',
  },
  'admin.action': {
    levels: ['info'],
    meaning: 'Somebody ran one of your `admin.actions` on a node.',
  },
  'admin.call': {
    levels: ['info'],
    meaning: 'Somebody sent a request or a message by hand, at the admin port.',
  },
  'admin.drain': {
    levels: ['info'],
    meaning: 'Somebody asked a node to drain, at the admin port.',
  },
  'admin.listening': { levels: ['info'], meaning: 'The admin port is open.' },
  'admission.failed': {
    levels: ['error'],
    meaning: 'The function `admit` threw, so a node was refused.',
  },
  'certificate.not_reloaded': {
    levels: ['warn'],
    meaning:
      'The files of `identity` have changed and cannot be used. The node keeps its certificate.',
  },
  'audit.failed': {
    levels: ['error'],
    meaning: 'The audit log cannot be written, or its old files cannot be deleted.',
  },
  'audit.head': {
    levels: ['info'],
    meaning: 'The number and the hash of the last line of the audit log, once an hour.',
  },
  'audit.mended': {
    levels: ['warn'],
    meaning: 'The audit log is written again, after a fault or a change by somebody else.',
  },
  'certificate.reloaded': { levels: ['info'], meaning: 'New connections use another certificate.' },
  'close.failed': { levels: ['error'], meaning: 'A part of the node did not close properly.' },
  'config.changed': { levels: ['info'], meaning: '`node.reconfigure` has changed options.' },
  'connection.callback_failed': { levels: ['error'], meaning: 'A callback of a connection threw.' },
  'connection.closed': { levels: ['debug'], meaning: 'A connection was closed in order.' },
  'connection.lost': { levels: ['debug'], meaning: 'A connection broke, or did not come up.' },
  'connection.open': { levels: ['debug'], meaning: 'A connection is open.' },
  'connection.packet_size': {
    levels: ['debug'],
    meaning: 'Packets to a node have another size from now on.',
  },
  'connection.refused': {
    levels: ['warn'],
    meaning: 'A certificate was refused, or a limit was reached.',
  },
  'connection.replaced': { levels: ['info'], meaning: 'A connection has given way to a new one.' },
  'connection.stalled': {
    levels: ['warn'],
    meaning: 'A connection was closed because its peer was silent.',
  },
  'detour.failed': { levels: ['debug'], meaning: 'There was no connection for gossip over TCP.' },
  'detour.introduced': { levels: ['info'], meaning: 'A node answers by TCP and not by UDP.' },
  'dial.failed': { levels: ['debug'], meaning: 'An attempt to connect has failed.' },
  'discovery.failed': {
    levels: ['warn'],
    meaning: 'This node could not withdraw its announcement.',
  },
  'discovery.mistakes': {
    levels: ['warn'],
    meaning: 'Discovery has left out entries that are no addresses.',
  },
  'gossip_key.installed': {
    levels: ['info', 'warn'],
    meaning: 'A gossip key was installed; `warn` if members miss it.',
  },
  'gossip_key.removed': {
    levels: ['info', 'warn'],
    meaning: 'A gossip key was removed; `warn` if members keep it.',
  },
  'gossip_key.used': {
    levels: ['info', 'warn'],
    meaning: 'Gossip uses another key; `warn` if members missed it.',
  },
  'gossip_keys.changed': { levels: ['info'], meaning: 'A member has changed the gossip keys.' },
  'gossip_keys.damaged': { levels: ['warn'], meaning: 'The saved gossip keys cannot be read.' },
  'gossip_keys.followed': {
    levels: ['info'],
    meaning: 'This node took over the gossip keys of a member.',
  },
  'gossip_keys.not_compared': {
    levels: ['debug'],
    meaning: 'Two nodes could not compare their gossip keys.',
  },
  'gossip_keys.not_kept': { levels: ['error'], meaning: 'The gossip keys could not be saved.' },
  'gossip_keys.outdated': {
    levels: ['warn'],
    meaning: 'An option has a gossip key that the cluster has removed.',
  },
  'handler.failed': { levels: ['warn'], meaning: 'A handler of yours threw.' },
  'join.refused': { levels: ['warn'], meaning: 'A member refuses this node.' },
  'join.waiting': {
    levels: ['warn'],
    meaning: 'This node still waits for a cluster; the message says for whom.',
  },
  'lock.delayed': {
    levels: ['info'],
    meaning: 'The voters started with empty disks, and grant no lock until one lease has passed.',
  },
  'lock.kept': {
    levels: ['warn'],
    meaning: 'A lock could not be released, and is free when its lease ends.',
  },
  'lock.lost': { levels: ['warn'], meaning: 'This node has lost a lock.' },
  'lock.not_renewed': { levels: ['warn'], meaning: 'A lock could not be renewed yet.' },
  'log.limited': {
    levels: ['info', 'warn', 'error'],
    meaning: 'So many lines of one event came that some were left out; the level is theirs.',
  },
  'member.alive': { levels: ['info'], meaning: 'A member answers again.' },
  'member.draining': { levels: ['info'], meaning: 'A member takes no new work.' },
  'member.failed': { levels: ['warn'], meaning: 'A member was declared failed.' },
  'member.joined': { levels: ['info'], meaning: 'A member has joined.' },
  'member.left': { levels: ['info'], meaning: 'A member has left in order.' },
  'member.restarted': { levels: ['info'], meaning: 'A member runs as a new process.' },
  'member.suspect': { levels: ['warn'], meaning: 'A member does not answer.' },
  'member.updated': {
    levels: ['info'],
    meaning: 'A member has other tags, applications or addresses.',
  },
  'message.dead': {
    levels: ['warn'],
    meaning: 'A message that was to be delivered at least once is a dead letter.',
  },
  'message.forgotten': {
    levels: ['warn'],
    meaning:
      'Dead letters were deleted, because they were too old or too many; `count` says how many.',
  },
  'message.missed': {
    levels: ['warn'],
    meaning: 'This node may have missed broadcasts of `peer_id`. It emits `away`.',
  },
  'message.replayed': {
    levels: ['info'],
    meaning: 'Dead letters are delivered again; `count` says how many.',
  },
  'message.purged': {
    levels: ['warn'],
    meaning: 'Somebody has deleted dead letters; `count` says how many.',
  },
  'node.closed': { levels: ['info'], meaning: 'This node is closed.' },
  'node.failed': { levels: ['error'], meaning: 'This node had to close; the message says why.' },
  'packet.refused': { levels: ['warn'], meaning: 'Gossip packets were refused.' },
  'peer.revoked': {
    levels: ['warn'],
    meaning: 'The connections with a node were closed, because it or its certificate is revoked.',
  },
  'peer.untrusted': {
    levels: ['warn'],
    meaning: 'One of two nodes refuses the certificate of the other.',
  },
  'revocation.changed': { levels: ['info'], meaning: 'Other certificates or nodes are revoked.' },
  'revocation.not_read': {
    levels: ['warn'],
    meaning: 'A file or URL of `revoked` cannot be used. What was read before stays in force.',
  },
  'self.away': { levels: ['warn'], meaning: 'This node stood still or was cut off, and is back.' },
  'self.suspected': {
    levels: ['warn'],
    meaning: 'Others often suspect this node although it runs.',
  },
  'relay.forwarding': {
    levels: ['debug'],
    meaning: 'This node forwards a connection between two others.',
  },
  'relay.needed': {
    levels: ['debug'],
    meaning: 'A node that is reached through others still cannot be reached directly.',
  },
  'relay.refused': {
    levels: ['debug'],
    meaning: 'This node did not forward a connection between two others.',
  },
  'relay.used': {
    levels: ['info', 'debug'],
    meaning: 'A node is reached through another one. Level debug: as in every large cluster.',
  },
  'session.closed': { levels: ['info'], meaning: 'The session with a member is over.' },
  'session.failed': { levels: ['debug'], meaning: 'There is no session with a member yet.' },
  'session.move_failed': {
    levels: ['warn'],
    meaning: 'A session could not move to another connection.',
  },
  'session.opened': { levels: ['info'], meaning: 'There is a session with a member.' },
  'session.redial_failed': { levels: ['debug'], meaning: 'A session still has no connection.' },
  'session.refused': {
    levels: ['info', 'warn'],
    meaning: 'A handshake failed; `info` if the other end only looked.',
  },
  'singleton.failed': { levels: ['error'], meaning: 'The function of a singleton threw.' },
  'singleton.waits': { levels: ['debug'], meaning: 'A singleton waits for its turn.' },
  'snapshot.failed': { levels: ['error'], meaning: 'The membership file could not be saved.' },
  'snapshot.saved': { levels: ['info'], meaning: 'The membership file is saved again.' },
  'snapshot.unusable': { levels: ['warn'], meaning: 'The membership file cannot be used.' },
  'store.damaged': {
    levels: ['error'],
    meaning: 'The file with stored messages was damaged and put aside.',
  },
  'store.failed': {
    levels: ['error'],
    meaning: 'Stored messages wait, because their file cannot be read or written.',
  },
  'streams.reaped': {
    levels: ['warn'],
    meaning: 'A lane or session that nothing used any more was closed.',
  },
  'task.failed': { levels: ['error'], meaning: 'A timer, a task or a listener threw.' },
  'tracer.failed': { levels: ['warn'], meaning: 'The tracer of the process cannot be used.' },
  'transport.fallback': {
    levels: ['warn'],
    meaning: 'Another transport had to be used for a node.',
  },
  'transport.unavailable': {
    levels: ['info', 'warn'],
    meaning: 'QUIC does not load; `info` if it is not wanted.',
  },
  'voter.ready': {
    levels: ['info'],
    meaning: 'This node votes on locks and registers from now on.',
  },
  'voter.waits': { levels: ['debug'], meaning: 'Too few voters answer to agree on who votes.' },
  'voters.changed': { levels: ['info'], meaning: 'Other nodes than before vote on locks.' },
  'voters.conflict': {
    levels: ['error'],
    meaning:
      'Two voter sets were founded separately. This node left the newer one, whose registers are lost.',
  },
  'voters.reset': {
    levels: ['warn'],
    meaning: 'The voters lost their disks and started anew, with empty registers.',
  },
} as const

/** A value of the field `event`. */
export type LogEvent = keyof typeof logEvents
