# The tests of f2c4a8b8 that fail on the current build. docs/contributing/compatibility.md has the rules.

private:
  packages/adapters/test/entries.test.ts: It checks the paths of the source files that an entry loads.
  packages/observability/test/core/series.test.ts: It searches the sources for the names of tables.
  packages/security/test/pki/development-start.test.ts: One of its programs imports the private withFileLock.
  packages/nodosum/test/tables.test.ts: It searches the sources for the names of tables.
  packages/nodosum/test/second-copy.test.ts: It makes Vitest evaluate the sources twice.
  packages/adapters/test/graphql-older-majors.test.ts: It mocks imports of the sources, and Vitest cannot mock those of a build.
  docs/test/remedies.test.ts: It searches the sources for remedies.

differences:
  - reason: requested change
    what: A job that postpones itself before it has finished a step gives way to a replacement that is due.
    failures:
      - packages/nodosum/test/jobs/replace-and-cancel.test.ts:42 > on one store in memory > a postponed job finishes, while its replacement is replaced
      - packages/nodosum/test/jobs/replace-and-cancel.test.ts:42 > on PostgreSQL > a postponed job finishes, while its replacement is replaced
      - packages/nodosum/test/jobs/replace-and-cancel.test.ts > a cancel that has found a running job takes the replacement that arrives meanwhile
  - reason: requested change
    what: A crashed job on its last attempt runs alone for as long as any other, and jobs that have not crashed wait three seconds at most.
    failures:
      - packages/nodosum/test/jobs/crashes.test.ts:32 > after a crash > last attempts run one at a time, beside only jobs that can afford a crash
  - reason: requested change
    what: A hung idempotent request is repeated on the only node that can take it.
    failures:
      - packages/nodosum/test/calls/hedging.test.ts:93 > a request with a named node is not hedged
      - packages/nodosum/test/calls/hedging.test.ts:93 > a request with an owner is not hedged
  - reason: requested change
    what: An idle link is quieter. It pings on another schedule, and a reply's acknowledgement waits for up to a minute.
    failures:
      - packages/transport/test/driver/pool-lifetime.test.ts:305 > pings a connection once a minute while that is enough, and otherwise at the next sweep
      - packages/streams/test/driver/deferred-acknowledgements.test.ts:32 > nobody waits for the ACK of a prompt reply, which is sent once the session is idle
  - reason: requested change
    what: A handshake with a peer that has answered gets 30 s instead of 5.
    failures:
      - packages/streams/test/driver/resuming.test.ts:311 > replacing a working connection > keeps the old connection if the new one fails
  - reason: requested change
    what: One watchdog replaces the pool's sweeps and the transports' keep-alives. It watches what is unacknowledged, and pings an idle link every 20 s.
    failures:
      - packages/transport/test/driver/pool-resting.test.ts:35 > an idle connection whose session reports its traffic > is looked at only a few times a minute
      - packages/transport/test/driver/pool-resting.test.ts:47 > an idle connection whose session reports its traffic > is abandoned 6 s after a call on a dead path, after 7000 ms of rest
      - packages/transport/test/driver/pool-resting.test.ts:47 > an idle connection whose session reports its traffic > is abandoned 6 s after a call on a dead path, after 18000 ms of rest
      - packages/transport/test/driver/pool-resting.test.ts:47 > an idle connection whose session reports its traffic > is abandoned 6 s after a call on a dead path, after 33000 ms of rest
      - packages/transport/test/driver/pool-resting.test.ts:47 > an idle connection whose session reports its traffic > is abandoned 6 s after a call on a dead path, after 75000 ms of rest
      - packages/transport/test/driver/pool-resting.test.ts:89 > an idle connection whose session reports its traffic > shares three wake-ups a minute with all others, whenever they were opened
      - packages/transport/test/driver/pool-health.test.ts:106 > an idle connection > is abandoned within stallTimeoutMs and one sweep of its first call on a dead path
      - packages/transport/test/driver/pool-health.test.ts:130 > a connection to a peer that is reported as failed > is abandoned when a ping gets no reply in time, and other connections are not
  - reason: requested change
    what: A dial does not wait for, race or refuse a peer because one end is busy. HTTP/2 starts every handshake at once.
    failures:
      - packages/transport-h2/test/driver/limits.test.ts:59 > the accept limits > admit no ninth handshake while the event loop lags
      - packages/transport-h2/test/driver/abandoned-connections.test.ts > starts no handshake for clients that left while the event loop was blocked
      - packages/transport/test/driver/pool-two-transports.test.ts:139 > a pool with two transports > delays the fallback while a slow peer keeps responding
      - packages/transport/test/driver/pool-busy-peers.test.ts:165 > a dial to a suspected peer > waits while the peer is paused, and then starts after a random delay
      - packages/transport/test/driver/pool-busy-peers.test.ts:193 > a dial to a suspected peer > stops waiting when it is cancelled, the peer restarts or the pool closes
  - reason: requested change
    what: HTTP/2 issues no TLS session tickets, so that a handshake costs less. There is no resumed session to reject.
    failures:
      - packages/transport-h2/test/driver/authentication.test.ts:65 > an untrusted client > that resumes a TLS session is rejected, because it presents no certificate
  - reason: requested change
    what: A link of `auto` starts on HTTP/2. A kill closes such a connection, so a later request is never sent to the dead process.
    failures:
      - packages/nodosum/test/connections.test.ts:51 > the transport of a node > is QUIC by default, with HTTP/2 on the same TCP port number, and members know both
      - packages/nodosum/test/connections.test.ts:126 > a machine without the QUIC binding > runs a node over HTTP/2, and both that node and its QUIC peer report the fallback
      - packages/nodosum/test/shutdown.test.ts:269 > a process that is killed > serves requests immediately after a quick restart on the same port
      - packages/nodosum/test/transport-moves.test.ts:28 > a busy link moves to HTTP/2 with every message delivered once and in order
  - reason: requested change
    what: Hedges add about a tenth to the load, so not every slow request gets one.
    failures:
      - packages/nodosum/test/calls/hedging.test.ts:23 > slow requests get their whole timeout, run on two nodes at most and open no breaker
  - reason: wording
    what: The health of the store and the CLI's counts of dead letters say "jobs" instead of "messages".
    failures:
      - apps/cli/test/dead-letters.test.ts:88 > replays and purges selected dead letters, and counts them in a dry run
      - apps/cli/test/without-port.test.ts:77 > the database alone serves jobs, dead letters and schedules, and is never migrated
      - packages/jobs/test/open-outbox.test.ts:47 > openOutbox > counts any error as an attempt, dead-letters the message and requeues it on replay
      - packages/nodosum/test/degraded.test.ts:18 > a node without a store or admin port rejects only the calls that need them, and names what is missing
      - packages/nodosum/test/stored-messages.test.ts:42 > durable messages between nodes > are delivered after both sender and receiver restart
