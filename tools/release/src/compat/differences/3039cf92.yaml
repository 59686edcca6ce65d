# The tests of 3039cf92 that fail on the current build. docs/contributing/compatibility.md has the rules.

private:
  packages/adapters/test/entries.test.ts: It checks the paths of the source files that an entry loads.
  packages/observability/test/core/series.test.ts: It searches the sources for the names of tables.
  packages/security/test/pki/development-start.test.ts: One of its programs imports the private withFileLock.
  packages/nodosum/test/tables.test.ts: It searches the sources for the names of tables.
  packages/nodosum/test/second-copy.test.ts: It makes Vitest evaluate the sources twice.
  packages/adapters/test/graphql-older-majors.test.ts: It mocks imports of the sources, and Vitest cannot mock those of a build.

differences:
  - reason: corrected result
    what: A message whose key a draining owner still uses after 10 s waits for up to a minute more, instead of being dropped.
    failures:
      - packages/nodosum/test/state/messages.test.ts:62 > a message is reported once if its key stays blocked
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
      - packages/nodosum/test/payloads.slow.test.ts:164 > a payload arrives unchanged, or its call rejects > from PostgreSQL
      - packages/nodosum/test/payloads.slow.test.ts:164 > a payload arrives unchanged, or its call rejects > from SQLite
      - packages/nodosum/test/payloads.slow.test.ts:164 > a payload arrives unchanged, or its call rejects > from encrypted SQLite
      - packages/nodosum/test/payloads.slow.test.ts:164 > a payload arrives unchanged, or its call rejects > in an in-memory test cluster
      - packages/nodosum/test/payloads.slow.test.ts:164 > a payload arrives unchanged, or its call rejects > on the same node
      - packages/nodosum/test/payloads.slow.test.ts:164 > a payload arrives unchanged, or its call rejects > over h2
      - packages/nodosum/test/payloads.slow.test.ts:164 > a payload arrives unchanged, or its call rejects > over quic
  - reason: requested change
    what: nearest() shares calls among members whose round trips differ by less than 2 ms.
    failures:
      - packages/messaging/test/routing/targets.test.ts:41 > targets with tags > select the nearest matching member
  - reason: requested change
    what: With the payloads scope, every list of jobs has their own ids.
    failures:
      - packages/nodosum/test/admin-jobs.test.ts:86 > shows the data of jobs only with the payloads scope, and no stacks in lists
  - reason: added field
    what: The table job_records also has the list entries of kept jobs, which hold hashes and are not encrypted.
    failures:
      - packages/nodosum/test/jobs/job-client.test.ts:47 > a client with only the database uses jobs, and all that they store is encrypted
