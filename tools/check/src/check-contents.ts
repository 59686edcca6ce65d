/** Checks the size of the installed `nodosum`, and the licences of bundled code. Run `npm run build` first. */
import { join } from 'node:path'
import {
  bundledLicenceProblems,
  installedBytes,
  megabytes,
  sizeProblems,
} from './package-contents.ts'
import { SourceTree } from './source-tree.ts'

const root = join(import.meta.dirname, '../../..')
const bytes = installedBytes(join(root, 'packages/nodosum'))
process.stdout.write(`nodosum: ${megabytes(bytes)} installed\n`)
const problems = [
  ...sizeProblems(bytes),
  ...new SourceTree(root).published.flatMap((folder) =>
    bundledLicenceProblems(join(root, folder)).map((problem) => `${folder} ${problem}`),
  ),
]
for (const problem of problems) process.stdout.write(`${problem}\n`)
process.exitCode = problems.length === 0 ? 0 : 1
