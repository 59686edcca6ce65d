/** Follows docs/recipes/nextjs.md: one build for the standalone server, and the development server. */
import assert from 'node:assert/strict'
import { readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { nextRecipe, projectFilesOf } from '../../../check/src/snippets.ts'
import { freePort } from '../../../test-support/src/free-ports.ts'
import type { Case } from '../case.ts'
import type { Program } from '../child-process.ts'
import type { Project } from '../project.ts'
import { binding, type NewToolProject } from '../tool-project.ts'
import { dashboardRoute, useDashboard } from './nextjs-dashboard.ts'

const tools = ['next@16.5.0', 'react@19.3.1', 'react-dom@19.3.1', binding]
const types = ['typescript@6.0.3', '@types/node@26.6.13', '@types/react@19.3.0']
const next = 'node_modules/next/dist/bin/next'

/** Adds to the recipe's configuration only what saves time, and turns off the online check for upgrades. */
const config = `
import recipe from './recipe.config.mjs'

const experimental = {
  agentUpgrade: false,
  turbopackFileSystemCacheForBuild: false,
  turbopackFileSystemCacheForDev: false,
  turbopackSourceMaps: false,
}
export default { ...recipe, experimental }
`

/** Starts a request, a job and an `after()` callback. Each outlasts one more step of the shutdown. */
const workRoute = `
import { setTimeout as delay } from 'node:timers/promises'
import { after } from 'next/server'
import { adminHandler, ownerOf } from 'nodosum'
import { stock } from '../../lib/stock'

export const GET = (request) => adminHandler(clusterNode, { authorize: () => null })(new Request(new URL('/page.js', request.url), request))

export async function POST() {
  const node = clusterNode
  const started = Promise.withResolvers()
  const responded = Promise.withResolvers()
  const jobs = node.application('jobs').onMessage(async () => {
    started.resolve()
    await responded.promise
    await delay(1_000)
    console.log('step: job finished')
  })
  await jobs.send(node.id, 'brew', { guarantee: 'at-least-once' })
  await started.promise
  after(async () => {
    responded.resolve()
    await node.closed
    console.log('step: node closed')
    await delay(100)
    console.log('step: callback finished')
  })
  console.log('work started')
  while (node.readiness().status === 'ok') await delay(20)
  await delay(1_000)
  return Response.json(await node.request(stock.reserve, { sku: 'milk' }, { to: ownerOf('milk') }))
}
`

const editedRoute = (edit: number): string => `
export const GET = () => Response.json({ edit: ${edit}, members: clusterNode.members().map(({ id }) => id) })
`

export function nextCase(root: string, newProject: NewToolProject): Case {
  return {
    name: 'Next.js: standalone output, a full drain and hot reload',
    run: async () => {
      const project = await newProject('next', ...tools, ...types)
      const page = readFileSync(join(root, nextRecipe), 'utf8')
      for (const { path, code } of projectFilesOf(page)) {
        project.write(path.replace('next.config', 'recipe.config'), code)
      }
      project.write('next.config.mjs', config)
      project.write('app/work/route.js', workRoute)
      project.write('app/ops/cluster/[[...path]]/route.js', dashboardRoute)
      project.setVariables({ NEXT_TELEMETRY_DISABLED: '1' })
      assert.doesNotMatch(await project.runTool(next, 'build'), /Turbopack build encountered/)
      project.setVariables({ NODOSUM_PROFILE: 'development', NODOSUM_TRANSPORT: 'quic' })
      project.write('app/members/route.js', editedRoute(0))
      await serve(project, [next, 'dev', '--hostname=127.0.0.1'], (url) => reloads(project, url))
      const secret = await project.runTool('-p', "require('nodosum').generateSecret()")
      // The standalone output must not find packages in the project around it.
      renameSync(join(project.folder, 'node_modules'), join(project.folder, 'node_modules.hidden'))
      project.setVariables({
        NODOSUM_PROFILE: 'production',
        NODOSUM_SECRET: secret.trim(),
        NODOSUM_JOIN__ALONE: 'true',
        NODOSUM_LISTEN__HOST: '127.0.0.1',
        NODOSUM_LISTEN__PORT: '0',
        NODOSUM_DATA_DIRECTORY: join(project.folder, 'data'),
      })
      await serve(project, ['.next/standalone/server.js'], (url, server) =>
        useDashboard(url, async () => {
          await server.prints('flushed')
          await drains(url, server)
        }),
      )
    },
  }
}

async function serve(
  project: Project,
  args: readonly string[],
  check: (url: string, server: Program) => Promise<void>,
): Promise<void> {
  const port = await freePort()
  project.setVariables({ HOSTNAME: '127.0.0.1', PORT: `${port}` })
  const server = project.startTool(...args)
  try {
    const url = `http://127.0.0.1:${port}`
    await poll(`${url}/readiness`, '"ok"')
    await check(url, server)
  } catch (cause) {
    throw new Error(`${cause}\n${args.join(' ')} printed:\n${server.output}`, { cause })
  } finally {
    await server.stop()
  }
}

/** Resolves to the first response body that contains `text`. */
async function poll(url: string, text: string): Promise<string> {
  const signal = AbortSignal.timeout(240_000)
  let body = ''
  while (!body.includes(text)) {
    if (signal.aborted) throw new Error(`${url} did not return ${text}, but: ${body}`)
    await delay(200)
    body = await fetch(url, { signal })
      .then((response) => response.text())
      .catch(String)
  }
  return body
}

async function reloads(project: Project, url: string): Promise<void> {
  const membersAfter = async (edit: number): Promise<string[]> => {
    project.write('app/members/route.js', editedRoute(edit))
    return JSON.parse(await poll(`${url}/members`, `"edit":${edit}`)).members
  }
  const [id] = await membersAfter(1)
  const start = readFileSync(join(project.folder, 'lib/cluster.ts'), 'utf8')
  project.write('lib/cluster.ts', `${start}\nconsole.log('edited')\n`)
  assert.deepEqual(await membersAfter(2), [id])
}

async function drains(url: string, server: Program): Promise<void> {
  const order = { method: 'POST', body: 'tea' }
  for (const status of [200, 200, 200, 409]) {
    assert.equal((await fetch(`${url}/orders`, order)).status, status)
  }
  const dashboard = await fetch(`${url}/work`)
  assert.match(dashboard.headers.get('content-type') ?? '', /javascript/, await dashboard.text())
  const [reply] = await Promise.all([
    fetch(`${url}/work`, { method: 'POST' }).then((response) => response.text()),
    server.prints('work started').then(() => server.kill('SIGTERM')),
  ])
  assert.equal(reply, '{"left":2}')
  assert.equal(await server.ended, 'exit 143')
  const steps = server.output.match(/(?<=^step: ).*/gm)
  assert.deepEqual(steps, ['job finished', 'node closed', 'callback finished'])
  assert.doesNotMatch(server.output, /Error|"level":"error"/)
}
