/** Builds the released commits ahead of the tests, several of which would otherwise build the same one at once. */
import { buildRelease, firstRelease, lastRelease, secondRelease } from './releases.ts'

for (const commit of [firstRelease, secondRelease, lastRelease]) {
  process.stdout.write(`${buildRelease(commit)}\n`)
}
