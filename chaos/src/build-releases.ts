/**
 * Builds the released commits ahead of the tests, several of which would otherwise build the same one at once.
 * `--last` builds only the last release.
 */
import { parseArgs } from 'node:util'
import { buildRelease, lastRelease, releasedCommits } from './releases.ts'

const { values } = parseArgs({ options: { last: { type: 'boolean' } } })
for (const commit of values.last ? [lastRelease] : releasedCommits) buildRelease(commit)
