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
