/** Runs the README's install command and `npm start` with each supported version of npm. */
import { delimiter, dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Case } from '../case.ts'
import { outputOf } from '../child-process.ts'
import { printedInstall } from '../printed-command.ts'
import type { Project } from '../project.ts'
import { runSmokeTest } from '../smoke-test.ts'

/** Node 26 comes with npm 11. */
const npmVersions = ['11', '12']

/** @param clone a clone with a commit */
export function npmCases(clone: string, newProject: (name: string) => Project): Case[] {
  return npmVersions.map((npm) => ({
    name: `the git URL and npm start, with npm ${npm}`,
    async run() {
      const tools = newProject(`tools-${npm}`)
      await tools.install(`npm@${npm}`)
      const bin = join(tools.folder, 'node_modules/.bin')
      // A user has none of the workspace's programs.
      const system = (process.env.PATH ?? '')
        .split(delimiter)
        .filter((folder) => !dirname(folder).endsWith('node_modules'))
      const env = { PATH: [bin, ...system].join(delimiter) }

      const project = newProject(`npm-${npm}`)
      const words = printedInstall(join(clone, 'README.md'), 'git+file').map((word) =>
        word.replace('file:///path/to/clone', pathToFileURL(clone).href),
      )
      await outputOf('npm', words, { cwd: project.folder, env })
      await project.bin('nodosum', '--version')
      await runSmokeTest(project, 'linux x64', 'h2', (...args) => project.run('node', ...args))

      await tools.run('git', 'clone', '--quiet', clone, 'fresh clone')
      // Without a terminal, the demo ends by itself, and fails if an order is lost.
      await outputOf('npm', ['start'], { cwd: join(tools.folder, 'fresh clone'), env })
    },
  }))
}
