/**
 * `npm run release:rehearse`: publishes all packages to a local registry, installs them into empty folders
 * outside the workspace, and runs user scenarios there. Then it rehearses a second release.
 *
 * `--built` reuses the existing build and omits the slowest cases. `--keep` leaves the projects on disk. Any
 * other argument selects the cases whose names contain it.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SourceTree } from '../../check/src/source-tree.ts'
import { runCases } from './case.ts'
import { allInOneCases } from './cases/all-in-one.ts'
import { bundlerCases } from './cases/bundlers.ts'
import { commandCases } from './cases/command.ts'
import { dependencyCases } from './cases/dependencies.ts'
import { facadeCases } from './cases/facade.ts'
import { imageCases } from './cases/images.ts'
import { importCase } from './cases/imports.ts'
import { manifestCases } from './cases/manifests.ts'
import { nestCase } from './cases/nestjs.ts'
import { nextCase } from './cases/nextjs.ts'
import { pageCases } from './cases/pages.ts'
import { publishedCases } from './cases/published.ts'
import { runtimeCases } from './cases/runtimes.ts'
import { toolCases } from './cases/tools.ts'
import { pagesOf } from './examples.ts'
import { bytesOf, foldersFor, readInstalled } from './installed.ts'
import { OldNode } from './old-node.ts'
import { type Manager, Project } from './project.ts'
import { startRegistry } from './registry.ts'
import { releaseAgain } from './second-release.ts'
import { tableOf } from './table.ts'
import { toolProjects } from './tool-project.ts'
import { WholeNode } from './whole-node.ts'
import { WorkspaceCopy } from './workspace-copy.ts'

const root = join(import.meta.dirname, '../../..')
const words = process.argv.slice(2).filter((word) => !['--built', '--keep'].includes(word))
const scratch = mkdtempSync(join(tmpdir(), 'nodosum-release-'))
const print = (text: string): void => void process.stdout.write(`${text}\n`)

if (process.argv.includes('--keep')) print(`the projects stay in ${scratch}`)
else process.on('exit', () => rmSync(scratch, { recursive: true, force: true }))
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1))

const registry = await startRegistry(scratch)
const isBuilt = process.argv.includes('--built')
const copy = await WorkspaceCopy.make(root, join(scratch, 'workspace'), isBuilt)
await copy.version()
await copy.publish(registry.url)
const manifests = copy.manifests
print(`${manifests.size} packages are published to ${registry.url}`)

const newProject = (name: string, manager: Manager, url = registry.url): Project =>
  new Project(join(scratch, 'projects', `${name}-${manager}`), manager, url)
/** The all-in-one package needs no published package, so use the default registry, which npm has cached. */
const newPlainProject = (name: string, manager: Manager): Project =>
  newProject(name, manager, registry.upstreamUrl)
const version = copy.versions.get('nodosum') ?? ''
const newToolProject = toolProjects(newPlainProject, registry, version)
const wholeNode = new WholeNode(copy.folder)
const oldNode = (release: string): OldNode =>
  new OldNode(release, newPlainProject(`node-${release}`, 'npm'))
const everything = newProject('everything', 'npm')
const packages = [...manifests.values()]
/** The number of programs run for each page. */
const ran = new Map<string, number>()
const pages = pagesOf(new SourceTree(root))
const cases = [
  // These cases include a build and take longest, so they start first.
  ...allInOneCases(copy.folder, newPlainProject, oldNode('24.18.1'), isBuilt),
  ...publishedCases(copy.folder, newProject),
  nextCase(root, newToolProject),
  nestCase(root, newToolProject),
  ...manifestCases(packages, registry),
  ...toolCases(pages, newToolProject),
  ...bundlerCases(wholeNode, newToolProject),
  ...runtimeCases(wholeNode, registry, newPlainProject, newToolProject),
  ...dependencyCases(newProject),
  ...facadeCases(root, newProject),
  // An unsupported version that can still load the packages. Node 20 lacks built-ins that they import.
  ...commandCases(newProject, oldNode('22.18.0')),
  importCase(packages, everything),
  ...pageCases(pages, newProject, ran),
  ...(isBuilt ? [] : imageCases(root, { scratch, registry: registry.url }, newProject)),
].filter(({ name }) => words.length === 0 || words.some((word) => name.includes(word)))
if (cases.length === 0) throw new Error(`no case has ${words.join(' or ')} in its name`)
let failed = await runCases(cases)
if (words.length === 0) {
  const tree = readInstalled(everything.folder)
  const rows = [...manifests].map(([folder, { name, version }]) => {
    const folders = foldersFor(tree, name)
    const bytes = bytesOf(everything.folder, folders)
    const examples = ran.get(`${folder}/README.md`) ?? 0
    return { name, version, bytes, dependencies: folders.length - 1, examples }
  })
  print(`\n${tableOf(rows)}\n`)
  const run = (): Promise<void> => releaseAgain(copy, registry.url, everything)
  failed += await runCases([{ name: 'a second release includes only what changed', run }])
}
print(failed === 0 ? 'release rehearsal: passed' : `release rehearsal: ${failed} failed`)
process.exitCode = failed === 0 ? 0 : 1
await registry.close()
