/** Part of `npm run check`: runs the project's own rules. */
import { join } from 'node:path'
import { pageCommands } from './page-commands.ts'
import { readinessProblems } from './readiness-ledger.ts'
import { type Rule, report } from './rule.ts'
import { boundaries } from './rules/boundaries.ts'
import { changesets } from './rules/changesets.ts'
import { cliOutput } from './rules/cli-output.ts'
import { errorCodes } from './rules/error-codes.ts'
import { fileShape } from './rules/file-shape.ts'
import { folderCycles, importCycles } from './rules/import-cycles.ts'
import { knownDependencies } from './rules/known-dependencies.ts'
import { licences } from './rules/licences.ts'
import { logEvents } from './rules/log-events.ts'
import { markdownLinks } from './rules/markdown-links.ts'
import { pinnedActions } from './rules/pinned-actions.ts'
import { purity } from './rules/purity.ts'
import { quietInstalls } from './rules/quiet-installs.ts'
import { rootPackage } from './rules/root-package.ts'
import { runbooks } from './rules/runbooks.ts'
import { strictValidation } from './rules/strict-validation.ts'
import { testHygiene } from './rules/test-hygiene.ts'
import { withoutNode } from './rules/without-node.ts'
import { SourceTree } from './source-tree.ts'
import { threatProblems } from './threats.ts'

const tree = new SourceTree(join(import.meta.dirname, '../../..'))

const ledger: Rule = { name: 'readiness ledger', check: readinessProblems }
const threats: Rule = { name: 'tests of threats', check: threatProblems }
const rules: readonly Rule[] = [
  boundaries,
  purity,
  withoutNode,
  importCycles,
  folderCycles,
  fileShape,
  testHygiene,
  errorCodes,
  logEvents,
  strictValidation,
  markdownLinks,
  runbooks,
  licences,
  knownDependencies,
  quietInstalls,
  cliOutput,
  rootPackage,
  changesets,
  pinnedActions,
  ledger,
  threats,
  pageCommands,
]

report(rules.flatMap((rule) => rule.check(tree)))
