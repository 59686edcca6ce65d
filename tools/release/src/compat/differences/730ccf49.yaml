differences:
  - reason: requested change
    what: A node with join.alone writes one row to the table of nodes, so that the processes on one database can name each other in their health. No release dials it or waits for it.
    failures:
      - tests/postgres/postgres-discovery.test.ts:149 > discovery, join.alone and profile development do not use the table
