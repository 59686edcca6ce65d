differences:
  - reason: requested change
    what: A node with join.alone writes one row to the table of nodes, so that the processes on one database can name each other in their health. No release dials it or waits for it.
    failures:
      - tests/postgres/postgres-discovery.test.ts:149 > discovery, join.alone and profile development do not use the table
  - reason: corrected result
    what: A result may now have three quarters of messageBytesMax, so one of 200 kB no longer dead-letters finished work.
    failures:
      - tests/jobs/results.test.ts:179 > a result that is too large dead-letters the job without repeating its work
  - reason: requested change
    what: A worker inserts a single job for itself as claimed, which saves one of its three writes.
    failures:
      - "tests/jobs/statements.test.ts:43 > a single job takes 3 writes: { from: 'worker-1', …(2) }"
