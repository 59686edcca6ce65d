/** Follows docs/recipes/nestjs.md in CommonJS: its Jest test, and a deploy of its web and worker processes. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { nestRecipe, projectFilesOf } from '../../../check/src/snippets.ts'
import { freePort } from '../../../test-support/src/free-ports.ts'
import { PostgresServer } from '../../../test-support/src/postgres-server.ts'
import type { Case } from '../case.ts'
import type { Program } from '../child-process.ts'
import type { Project } from '../project.ts'
import type { NewToolProject } from '../tool-project.ts'

/** Nest 12 has only ES modules, which Jest cannot require. The adapter's own tests use that version. */
const nest = [
  'common',
  'core',
  'testing',
  'platform-express',
  'platform-socket.io',
  'websockets',
  'terminus',
]
const tools = [
  ...nest.map((name) => `@nestjs/${name}@11`),
  ...['@nodosum/adapters', '@nestjs/throttler@6', 'class-validator', 'class-transformer', 'pg'],
  ...[
    'reflect-metadata',
    'rxjs',
    'socket.io@4',
    'socket.io-adapter',
    'socket.io-client@4',
    'jest@30',
    'typescript@5.9',
  ],
  ...['@types/jest@30', '@types/node@26', '@types/pg'],
]

const compilerOptions = {
  module: 'commonjs',
  target: 'es2023',
  outDir: 'dist',
  strict: true,
  skipLibCheck: true,
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
}

const migration = `
const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL })
require('nodosum/postgres').createPostgresTables(pool).then(() => pool.end())
`

const browser = `
require('socket.io-client').io(process.argv[1]).on('shipped', (sku) => console.log('saw', sku))
`

export function nestCase(root: string, newProject: NewToolProject): Case {
  return {
    name: 'NestJS: CommonJS, Jest, and a deploy without warnings',
    run: async () => {
      const project = await newProject('nest', ...tools)
      for (const { path, code } of projectFilesOf(readFileSync(join(root, nestRecipe), 'utf8')))
        project.write(path, code.replace('0 6 * * *', '*/2 * * * * *'))
      project.write('tsconfig.json', JSON.stringify({ compilerOptions, include: ['src'] }))
      await project.runTool('node_modules/typescript/bin/tsc')
      const jest = ['node_modules/jest/bin/jest.js', '--testTimeout=60000', '--roots=dist']
      assert.doesNotMatch(await project.runTool(...jest), /did not exit|torn down|warn|error/i)

      const secret = await project.runTool('-p', "require('nodosum').generateSecret()")
      const postgres = await PostgresServer.start(100)
      const programs: Program[] = []
      try {
        project.setVariables({
          DATABASE_URL: postgres.url(),
          NODOSUM_SECRET: secret.trim(),
          NODOSUM_LISTEN__HOST: '127.0.0.1',
          NODOSUM_LISTEN__PORT: '0',
        })
        await project.runTool('-e', migration)
        await deploy(project, programs)
      } finally {
        for (const program of programs) program.kill('SIGKILL')
        await postgres.stop()
      }
    },
  }
}

/** Replaces the worker and then the web process, while orders arrive. */
async function deploy(project: Project, programs: Program[]): Promise<void> {
  const start = async (text: string, ...args: string[]): Promise<Program> => {
    const program = project.startTool(...args)
    programs.push(program)
    await program.prints(text)
    return program
  }
  let url = ''
  const startWeb = async (): Promise<Program> => {
    const port = await freePort()
    project.setVariables({ PORT: String(port) })
    const web = await start('successfully started', 'dist/main.js')
    await start('saw milk', '-e', browser, `http://127.0.0.1:${port}`)
    url = `http://127.0.0.1:${port}/orders`
    return web
  }
  const skus: string[] = []
  const order = async (): Promise<void> => {
    const sku = `tea-${skus.length}.`
    skus.push(sku)
    const headers = { 'content-type': 'application/json' }
    const response = await fetch(url, { method: 'POST', headers, body: JSON.stringify({ sku }) })
    assert.equal(response.status, 201, await response.text())
    assert.equal(Number(response.headers.get('x-ratelimit-remaining')), 10_000 - skus.length)
  }
  const underLoad = async <T>(step: Promise<T>): Promise<T> => {
    do await order()
    while (await Promise.race([step.then(() => false), delay(100, true)]))
    return step
  }

  const oldWorker = await start('shipped milk', 'dist/worker.js')
  const oldWeb = await startWeb()
  const worker = await underLoad(start('WorkerModule dependencies initialized', 'dist/worker.js'))
  assert.equal(await underLoad(oldWorker.stop()), 'SIGTERM')
  const web = await underLoad(startWeb())
  assert.equal(await underLoad(oldWeb.stop()), 'SIGTERM')
  for (const sku of skus) if (!oldWorker.output.includes(sku)) await worker.prints(sku)
  for (const sku of skus)
    if (!oldWorker.output.includes(`invoiced ${sku}`)) await worker.prints(`invoiced ${sku}`)
  for (const program of [web, worker]) assert.equal(await program.stop(), 'SIGTERM')

  const output = programs.map((program) => program.output).join('')
  assert.deepEqual(output.match(/(?<=shipped )tea-\d+\./g)?.sort(), skus.sort())
  assert.deepEqual(output.match(/.*(warn|error).*/gi), null)
}
