/** Protocol counters since startup. */
export interface MembershipCounters {
  /** Packets that cannot be decoded. */
  malformed: number
  /** Packets with an unsupported version. */
  version: number
  otherCluster: number
  /** Packets that this node received from itself. */
  fromSelf: number
  /** Updates with an implausibly high incarnation. */
  implausible: number
  /** Records rejected by `admit`. */
  notAdmitted: number
  /** Records dropped because the member table was full. */
  noRoom: number
  probes: number
  probesFailed: number
  /** Times a member was not suspected or declared failed because its traffic or delays showed it alive. */
  vetoes: number
  suspicions: number
  confirmations: number
  /** Suspicions and failure reports that this node refuted. */
  refutations: number
  failures: number
  /** Failed members that returned and had only been slow. They are not quarantined for it. */
  falseAlarms: number
  /** Members declared failed immediately because their host refused all connections. */
  refusals: number
  /** TCP probes that found a member's port open. */
  checkedPorts: number
  /** Anti-entropy syncs that found a difference. */
  syncs: number
  syncsRefused: number
  /** Members learned through anti-entropy. */
  repaired: number
  eventsSent: number
  eventsReceived: number
  /** Events that never arrived although later ones from the same sender did. */
  eventsLost: number
  packetsSent: number
  bytesSent: number
  packetsReceived: number
  bytesReceived: number
  /** Round-trip samples discarded as implausible. */
  poison: number
  stalls: number
}

export function newCounters(): MembershipCounters {
  return {
    malformed: 0,
    version: 0,
    otherCluster: 0,
    fromSelf: 0,
    implausible: 0,
    notAdmitted: 0,
    noRoom: 0,
    probes: 0,
    probesFailed: 0,
    vetoes: 0,
    suspicions: 0,
    confirmations: 0,
    refutations: 0,
    failures: 0,
    falseAlarms: 0,
    refusals: 0,
    checkedPorts: 0,
    syncs: 0,
    syncsRefused: 0,
    repaired: 0,
    eventsSent: 0,
    eventsReceived: 0,
    eventsLost: 0,
    packetsSent: 0,
    bytesSent: 0,
    packetsReceived: 0,
    bytesReceived: 0,
    poison: 0,
    stalls: 0,
  }
}
