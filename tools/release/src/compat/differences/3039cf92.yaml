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
