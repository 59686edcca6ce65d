/** Installs the all-in-one package from a git URL and from a tarball. */
import { accessSync, cpSync } from 'node:fs'
import { join } from 'node:path'
import type { Case } from '../case.ts'
import { outputOf } from '../child-process.ts'
import type { OldNode } from '../old-node.ts'
import type { Manager, Project } from '../project.ts'
import { followReadme, followTutorial } from './first-steps.ts'

const program = `
import { createRequire } from 'node:module'
import { createNode } from 'nodosum'
import { createAdapter } from 'nodosum/adapters/socket.io'
import { diagnose } from 'nodosum/diagnosis'
import { createTestCluster } from 'nodosum/testing'

const node = await createNode({ cluster: 'shop', profile: 'development', dataDirectory: 'data', admin: { port: 0 } })
if (!(await fetch(node.adminUrl + '/metrics')).ok) throw new Error('the admin port serves no metrics')
if (!(await fetch(node.adminUrl + '/page.js')).ok) throw new Error('the admin port serves no dashboard')
const { promise: stored, resolve } = Promise.withResolvers()
await node.application('jobs').onMessage(resolve).send(node.id, 'tea', { guarantee: 'at-least-once' })
await createAdapter(node).ready
const isSame = createRequire(import.meta.url)('nodosum').createNode === createNode
console.log('members:', node.members().length, await stored, isSame, typeof createTestCluster, typeof diagnose)
await node.close()
`

/**
 * @param workspace a clone with a commit
 * @param isBrief packs the build of the git URL instead of repeating it, and installs it with npm only
 */
export function allInOneCases(
  workspace: string,
  newProject: (name: string, manager: Manager) => Project,
  oldNode: OldNode,
  isBrief: boolean,
): Case[] {
  const runs = async (project: Project): Promise<void> => {
    project.write('app.mts', program)
    const output = await project.run('node', 'app.mts')
    if (output !== 'members: 1 tea true function function\n')
      throw new Error(`unexpected output:\n${output}`)
    await project.bin('nodosum', 'config', 'validate', 'app.mts')
    accessSync(join(project.folder, 'node_modules/nodosum/dist/postgres/schema.sql'))
    await followReadme(workspace, project)
    await followTutorial(workspace, project)
  }
  const fromGit = async (): Promise<Project> => {
    const project = newProject('git-url', 'npm')
    const url = `nodosum@git+file://${workspace}`
    if (!isBrief) await oldNode.checkGitRefusal(newProject('git-url-old-node', 'npm'), url)
    await project.install(url, 'socket.io-adapter')
    await oldNode.checkRefusals(project)
    await runs(project)
    return project
  }
  const fromTarball = async (managers: readonly Manager[], ...flags: string[]): Promise<void> => {
    const pack = ['run', '--silent', 'pack:all-in-one', '--', ...flags]
    const printed = await outputOf('npm', pack, { cwd: workspace })
    const tarball = `file:${join(workspace, printed.trim().split('\n').at(-1) ?? '')}`
    for (const manager of managers) {
      const project = newProject('tarball', manager)
      await project.install(tarball, 'socket.io-adapter')
      await runs(project)
    }
  }
  if (isBrief) {
    const run = async (): Promise<void> => {
      const { folder } = await fromGit()
      cpSync(join(folder, 'node_modules/nodosum/dist'), join(workspace, 'dist'), {
        recursive: true,
      })
      await fromTarball(['npm'], '--built')
    }
    return [{ name: 'the tutorial from a git URL and all in one tarball, with npm', run }]
  }
  return [
    {
      name: 'the tutorial from a git URL, with npm',
      run: async () => void (await fromGit()),
    },
    {
      name: 'the tutorial from all in one tarball, with npm, pnpm and Yarn',
      run: () => fromTarball(['npm', 'pnpm', 'yarn']),
    },
  ]
}
