# The tests of b3def7df that fail on the current build. docs/contributing/compatibility.md has the rules.

private:
  packages/adapters/test/entries.test.ts: It checks the paths of the source files that an entry loads.
  packages/kernel/test/core/uncaught-error.test.ts: It bundles the kernel's sources.
  packages/observability/test/core/series.test.ts: It searches the sources for the names of tables.
  packages/security/test/adapters/development-start.test.ts: One of its programs imports the private withFileLock.
  packages/nodosum/test/tables.test.ts: It searches the sources for the names of tables.

differences:
  - reason: corrected result
    what: A kill no longer resets the rate limits of the clients that the other nodes have seen.
    failures:
      - packages/adapters/test/rate-limit-processes.slow.test.ts:113 > a limit of 5 > loses only the counts of a killed owner

  - reason: requested change
    what: A header or key that is cut inside an emoji is accepted, as in 6894512.
    failures:
      - packages/nodosum/test/payloads.slow.test.ts:168 > a key > for idempotency arrives unchanged, or its call rejects
      - packages/nodosum/test/payloads.slow.test.ts:168 > a key > of ownerOf arrives unchanged, or its call rejects
      - packages/nodosum/test/payloads.slow.test.ts:168 > a payload arrives unchanged, or its call rejects > from PostgreSQL
      - packages/nodosum/test/payloads.slow.test.ts:168 > a payload arrives unchanged, or its call rejects > from SQLite
      - packages/nodosum/test/payloads.slow.test.ts:168 > a payload arrives unchanged, or its call rejects > from encrypted SQLite
      - packages/nodosum/test/payloads.slow.test.ts:168 > a payload arrives unchanged, or its call rejects > in an in-memory test cluster
      - packages/nodosum/test/payloads.slow.test.ts:168 > a payload arrives unchanged, or its call rejects > on the same node
      - packages/nodosum/test/payloads.slow.test.ts:168 > a payload arrives unchanged, or its call rejects > over h2
      - packages/nodosum/test/payloads.slow.test.ts:168 > a payload arrives unchanged, or its call rejects > over quic
      - packages/nodosum/test/payloads.slow.test.ts:168 > a payload arrives unchanged, or its call rejects > through a relay
      - packages/nodosum/test/payloads.slow.test.ts:480 > a key > of a register has at most 128 characters and no lone surrogate

  - reason: requested change
    what: A quoted environment variable causes a warning, and the node starts as in 6894512.
    failures:
      - packages/nodosum/test/diagnosis/validate-configuration.test.ts:88 > validation and createNode both reject NODOSUM_TAGS__zone="eu\"" by name
      - packages/nodosum/test/diagnosis/validate-configuration.test.ts:88 > validation and createNode both reject NODOSUM_TAGS__zone="“eu”\r" by name

  - reason: requested change
    what: A number such as 30.000 in a variable causes a warning, and the node starts as in 6894512.
    failures:
      - packages/nodosum/test/diagnosis/validate-configuration.test.ts:88 > validation and createNode both reject NODOSUM_BAN_MS="30.000" by name

  - reason: requested change
    what: A node without a store broadcasts an at-least-once method, as in 6894512, and warns that it is not durable.
    failures:
      - "chaos/test/guarantees/fresh.test.ts:6 > fresh, relayed, 3 nodes, no store, rules, plain > rejected with ERR_NODOSUM_CONFIG_INVALID: an at-least-once broadcast reaches each member at the time of the call"
      - packages/messaging/test/broadcast/broadcast.test.ts:334 > a broadcast of an at-least-once method > is rejected without a store, whether or not there are receivers

  - reason: requested change
    what: A job that fails counts as a sent message, as in 6894512.
    failures:
      - apps/cli/test/dead-letters.test.ts:50 > failed jobs count as failures, not as delivered, and are one event

  - reason: added field
    what: A listed node has `renewal`, which changes whenever its row is renewed.
    failures:
      - packages/nodosum/test/postgres-clients.test.ts:80 > PostgreSQL directly > with pg > registers, lists and deletes nodes
      - packages/nodosum/test/postgres-clients.test.ts:80 > PostgreSQL directly > with postgres.js > registers, lists and deletes nodes
      - packages/nodosum/test/postgres-clients.test.ts:80 > PostgreSQL directly > with Kysely > registers, lists and deletes nodes
      - packages/nodosum/test/postgres-clients.test.ts:80 > PostgreSQL directly > with Drizzle > registers, lists and deletes nodes
      - packages/nodosum/test/postgres-clients.test.ts:80 > PostgreSQL directly > with Prisma > registers, lists and deletes nodes
      - packages/nodosum/test/postgres-clients.test.ts:80 > PostgreSQL through PgBouncer in transaction mode > with pg > registers, lists and deletes nodes
      - packages/nodosum/test/postgres-clients.test.ts:80 > PostgreSQL through PgBouncer in transaction mode > with postgres.js > registers, lists and deletes nodes
      - packages/nodosum/test/postgres-clients.test.ts:80 > PostgreSQL through PgBouncer in transaction mode > with Kysely > registers, lists and deletes nodes
      - packages/nodosum/test/postgres-clients.test.ts:80 > PostgreSQL through PgBouncer in transaction mode > with Drizzle > registers, lists and deletes nodes
      - packages/nodosum/test/postgres-clients.test.ts:80 > PostgreSQL through PgBouncer in transaction mode > with Prisma > registers, lists and deletes nodes

  - reason: requested change
    what: A process that is gone for good causes no further gap.
    failures:
      - packages/nodosum/test/topics/cut-off.test.ts:29 > a gap follows a cut-off publisher that no running node has seen alive
      - packages/nodosum/test/topics/cut-off.test.ts:45 > a failed member whose port refuses connections causes a gap every hour

  - reason: requested change
    what: Discovery returns only the members whose rows it sees being renewed.
    failures:
      - packages/discovery/test/registry-discovery.test.ts:115 > waits for a silent member to expire if its port is open
      - packages/discovery/test/registry-discovery.test.ts:115 > waits for a silent member to expire if its secret differs

  - reason: corrected result
    what: Socket.IO's emitWithAck rejects if a server fails before its clients have answered. A paused member also gets the messages that were kept for it.
    failures:
      - packages/adapters/test/socket-io-processes.test.ts > three Socket.IO processes serve their clients through a pause, a kill and a graceful stop
      - packages/adapters/test/socket-io.test.ts > requests > end when a node is cut off, and both sides learn of the gap
      - packages/adapters/test/socket-io.test.ts > failures > a paused node misses events, reports that, and never delivers part of one

  - reason: added field
    what: The test calls every route of openapi.json without parameters, and the new route job-by-id requires some.
    failures:
      - packages/nodosum/test/admin.test.ts:207 > exposes no secrets or payloads on any route
  - reason: requested change
    what: A slow idempotent request is hedged on one other node, instead of being cancelled and sent again.
    failures:
      - packages/messaging/test/request/request-retries.test.ts:104 > request retries > stops at the deadline, and reports the number of attempts
      - packages/messaging/test/send/retry-policy.test.ts > a retried request > carries its attempt number, and whether an earlier attempt may have been handled
      - packages/messaging/test/send/retry-policy.test.ts > an unhandled error
      - packages/messaging/test/send/retry-policy.test.ts:123 > a retried request > names the retry budget when it prevented a retry before the timeout
      - packages/messaging/test/send/retry-policy.test.ts:50 > a retried request > reports an unknown outcome if the last attempt is rejected but an earlier one may have run
      - packages/nodosum/test/correlation.test.ts > a retry keeps the correlation id of the first attempt
      - packages/nodosum/test/process-crashes.test.ts:115 > when two processes are alive but unresponsive > an idempotent request is sent to a third one
  - reason: requested change
    what: Payloads accept class instances and values with toJSON, and by default 128 levels and 250,000 values.
    failures:
      - "packages/kernel/test/adapters/codec/plain-data.test.ts:144 > the sender rejects, with the path and a remedy: > a URL"
      - "packages/kernel/test/adapters/codec/plain-data.test.ts:145 > the sender rejects, with the path and a remedy: > an instance"
      - "packages/kernel/test/adapters/codec/plain-data.test.ts:145 > the sender rejects, with the path and a remedy: > an Array subclass"
      - "packages/kernel/test/adapters/codec/plain-data.test.ts:145 > the sender rejects, with the path and a remedy: > an Array subclass of another realm"
      - "packages/kernel/test/adapters/codec/plain-data.test.ts:145 > the sender rejects, with the path and a remedy: > an instance, by a copy"
      - "packages/kernel/test/adapters/codec/plain-data.test.ts:145 > the sender rejects, with the path and a remedy: > an instance with toJSON"
  - reason: requested change
    what: nearest() shares calls among members whose round trips differ by less than 2 ms.
    failures:
      - packages/messaging/test/routing/targets.test.ts:41 > targets with tags > select the nearest matching member
