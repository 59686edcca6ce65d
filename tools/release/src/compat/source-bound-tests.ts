/**
 * Test files of the last release that import only public names, but depend on its sources in another way, each with
 * the reason. The check replaces those sources with the current build, so it leaves these files out.
 */
export const sourceBoundTests: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'packages/adapters/test/entries.test.ts':
      'It checks the paths of the source files that an entry loads.',
    'packages/observability/test/core/series.test.ts':
      'It searches the sources for the names of tables.',
    'packages/security/test/pki/development-start.test.ts':
      'One of its programs imports the private withFileLock.',
    'tests/monitoring/tables.test.ts': 'It searches the sources for the names of tables.',
    'tests/calls/second-copy.test.ts': 'It makes Vitest evaluate the sources twice.',
    'packages/adapters/test/graphql-older-majors.test.ts':
      'It mocks imports of the sources, and Vitest cannot mock those of a build.',
    'packages/kernel/test/adapters/circuit-breaker.test.ts':
      "It spies on the sources' copy of opossum, and a build bundles its own.",
    'docs/test/remedies.test.ts': 'It searches the sources for remedies.',
  }),
)
