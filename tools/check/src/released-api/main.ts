/** Part of `npm run check`: fails if a package entry lacks anything that a release declared, or has an undocumented new export. */
import { join } from 'node:path'
import { SourceTree } from '../source-tree.ts'
import { checkReleases } from './check-releases.ts'
import { releases } from './releases.ts'

const problems = checkReleases(new SourceTree(join(import.meta.dirname, '../../../..')), releases)
if (problems.length > 0) {
  const remedy =
    'Restore what is gone and mark it @deprecated. Describe a new export in the manual, or move it to an ' +
    '/internal entry. See docs/policies.md#the-api-check'
  process.stdout.write(`${[...problems, remedy].join('\n')}\n`)
  process.exitCode = 1
}
