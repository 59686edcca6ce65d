/**
 * Fails if a package entry lacks anything that the last release offered, or requires more of its users.
 * `--all` compares with every release.
 */
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { SourceTree } from '../source-tree.ts'
import { checkReleases } from './check-releases.ts'
import { releases } from './releases.ts'

const { values } = parseArgs({ options: { all: { type: 'boolean' } } })
const tree = new SourceTree(join(import.meta.dirname, '../../../..'))
const problems = checkReleases(tree, values.all ? releases : releases.slice(-1))
if (problems.length > 0) {
  const remedy =
    'Restore what is gone and mark it @deprecated. Make a new member or parameter optional. ' +
    'See docs/policies.md#the-api-check'
  process.stdout.write(`${[...problems, remedy].join('\n')}\n`)
  process.exitCode = 1
}
