/** Runs the published `nodosum` CLI outside the workspace. */
import type { Case } from '../case.ts'
import type { OldNode } from '../old-node.ts'
import type { Manager, Project } from '../project.ts'

/** Sets no profile, certificates or seeds. */
const program = `
import { closeOnSignals, createNode } from 'nodosum'

closeOnSignals(await createNode({ cluster: 'shop' }))
`

export function commandCases(
  newProject: (name: string, manager: Manager) => Project,
  oldNode: OldNode,
): Case[] {
  return [
    {
      name: 'the CLI runs its demo',
      run: async () => {
        const project = newProject('demo', 'npm')
        await project.install('@nodosum/cli')
        const output = await project.bin('nodosum', 'demo', '--once', '--processes', '3')
        if (!output.includes('the account balances')) throw new Error(output)
      },
    },
    {
      name: 'the CLI runs copies of a program, and an old Node is told the version it needs',
      run: async () => {
        const project = newProject('dev', 'npm')
        await project.install('@nodosum/cli', 'nodosum')
        await runDevCommand(project)
        await oldNode.checkRefusals(project)
      },
    },
  ]
}

/** Runs `nodosum dev` in a project that has `nodosum` and the CLI. */
export async function runDevCommand(project: Project): Promise<void> {
  project.write('app.mts', program)
  const command = 'node_modules/nodosum/dist/main.js'
  const dev = project.start(command, 'dev', '-n', '3', 'app.mts')
  try {
    await dev.prints('app-1, app-2, app-3 formed a cluster')
  } finally {
    await dev.stop()
  }
  const how = await dev.ended
  if (how !== 'exit 143') throw new Error(`exited with ${how}:\n${dev.output}`)
}
