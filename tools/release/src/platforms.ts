/**
 * The release stage `platforms`: follows the install instructions with each version of npm, and runs the
 * tarball on the Node.js builds for Windows and Arm. Arguments select the cases whose names contain them.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { runCases } from './case.ts'
import { emulatedCases } from './cases/emulated.ts'
import { npmCases } from './cases/npm-versions.ts'
import { outputOf } from './child-process.ts'
import { Project } from './project.ts'
import { WorkspaceCopy } from './workspace-copy.ts'

const scratch = mkdtempSync(join(tmpdir(), 'nodosum-platforms-'))
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }))
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1))

// The clone and every project have a space in their paths, as in `C:\Users\Ada Lovelace`.
const root = join(import.meta.dirname, '../../..')
const { folder: clone } = await WorkspaceCopy.make(root, join(scratch, 'my clone'), true)
const registry = (await outputOf('npm', ['config', 'get', 'registry'], { cwd: scratch })).trim()
const newProject = (name: string): Project =>
  new Project(resolve(scratch, 'my projects', name), 'npm', registry)

const words = process.argv.slice(2)
const emulated = emulatedCases(clone, join(scratch, 'debian'), newProject)
const cases = [...emulated, ...npmCases(clone, newProject)].filter(
  ({ name }) => words.length === 0 || words.some((word) => name.includes(word)),
)
if (cases.length === 0) throw new Error(`no case has ${words.join(' or ')} in its name`)
// One at a time: the builds would starve the emulated nodes and the demo.
let failed = 0
for (const each of cases) failed += await runCases([each])
process.exitCode = failed === 0 ? 0 : 1
