# The tests of 0cb15abb that fail on the current build. docs/contributing/compatibility.md has the rules.

# These files depend on the sources of the release, which the check replaces with the current build.
private:
  packages/adapters/test/entries.test.ts: It checks the paths of the source files that an entry loads.
  packages/observability/test/core/series.test.ts: It searches the sources for the names of tables.
  packages/security/test/pki/development-start.test.ts: One of its programs imports the private withFileLock.
  tests/monitoring/tables.test.ts: It searches the sources for the names of tables.
  tests/calls/second-copy.test.ts: It makes Vitest evaluate the sources twice.
  packages/adapters/test/graphql-older-majors.test.ts: It mocks imports of the sources, and Vitest cannot mock those of a build.
  packages/kernel/test/adapters/circuit-breaker.test.ts: It spies on the sources' copy of opossum, and a build bundles its own.
  docs/test/remedies.test.ts: It searches the sources for remedies.

differences:
  - reason: requested change
    what: >-
      A node that has reached connectionsMax now closes an idle connection and accepts the new peer. The release rejected
      that peer and freed a slot for its next attempt, so a call could fail with LIMIT_CONNECTIONS in an idle cluster.
      Both tests expect that rejection while a connection is idle. A node that cannot free a slot still rejects the peer.
    failures:
      - packages/transport/test/driver/pool-accepting.test.ts:93 > a pool that accepts > rejects connections at its cap, and frees a slot for the next one
      - packages/transport/test/driver/pool-random.test.ts:180 > under random events in random order, the pool > keeps every cap, dials no peer twice at once, and answers every caller once
  - reason: requested change
    what: >-
      A silent connection to a peer that was late recently, but answers its probe at once, is now replaced 2 s after the
      ping. The release waited 5 s, so that every call on the connection timed out.
    failures:
      - packages/transport/test/driver/pool-busy-peers.test.ts:192 > a connection on which a call waits > gets all of stallTimeoutMs if the peer has been late
  - reason: requested change
    what: >-
      A stream now starts with a window of at most 64 items, which grows up to streamWindowItems while its reader keeps up.
      The test raises that option, reads one item, and expects the producer to fill the whole byte window.
    failures:
      - packages/messaging/test/streaming/streams.test.ts:115 > a streaming reply > applies backpressure by bytes
  - reason: wording
    what: >-
      The dashboard's report of a failed node now ends with "no call to it is known to be lost". The release said that
      "its callers report no unknown outcomes so far", which needs our term for a call whose result the caller never learns.
    failures:
      - apps/bazaar/test/dashboard.test.ts:41 > shows the failed node within 15 s, then no unknown outcomes, and drains another node
