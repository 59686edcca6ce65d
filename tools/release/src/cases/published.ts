/** The manual is written for the all-in-one package, and must also work with the published `nodosum`. */
import { match, rejects } from 'node:assert/strict'
import type { Case } from '../case.ts'
import type { Manager, Project } from '../project.ts'
import { followReadme, followTutorial } from './first-steps.ts'

/** The adapters whose recipes are only parts of programs. */
const limiters = `
import express from 'express'
import { rateLimit } from 'express-rate-limit'
import { createNode } from 'nodosum'
import { createStore } from 'nodosum/adapters/express-rate-limit'
import { createLimiter } from 'nodosum/adapters/rate-limiter-flexible'

const node = await createNode({ cluster: 'shop', profile: 'development' })
const app = express().use(rateLimit({ limit: 1, store: createStore(node, { name: 'api' }) }))
const server = app.get('/', (_, response) => response.end()).listen(0, '127.0.0.1')
await new Promise((resolve) => server.once('listening', resolve))
const get = async () => (await fetch('http://127.0.0.1:' + server.address().port)).status
const logins = createLimiter(node, { name: 'logins', points: 5, duration: 60 })
console.log(await get(), await get(), (await logins.consume('ada', 2)).remainingPoints)
server.close()
await node.close()
`

export function publishedCases(
  workspace: string,
  newProject: (name: string, manager: Manager) => Project,
): Case[] {
  return (['npm', 'pnpm'] as const).map((manager) => ({
    name: `the README and the tutorial from the registry, with ${manager}`,
    run: async () => {
      const project = newProject('published', manager)
      await project.install('nodosum', 'express', 'express-rate-limit', 'rate-limiter-flexible')
      await rejects(project.bin('nodosum', 'status'), /exit 78\n.*npm install @nodosum\/cli$/)
      project.write('limiters.mjs', limiters)
      await rejects(project.run('node', 'limiters.mjs'), /Cannot find package '@nodosum\/adapters'/)

      await project.install('@nodosum/adapters')
      match(await project.run('node', 'limiters.mjs'), /^200 429 3$/m)
      await project.install('@nodosum/cli')
      match(await project.bin('nodosum', '--version'), /^\d+\.\d+\.\d+/)
      await followReadme(workspace, project)
      await followTutorial(workspace, project)
    },
  }))
}
