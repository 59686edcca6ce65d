/** Runs the program of docs/production/upgrading.md: shops in child processes, under continuous customer load. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect } from 'vitest'
import { freePorts } from '../../tools/test-support/src/free-ports.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'

const docs = join(import.meta.dirname, '..')

export const page = readFileSync(join(docs, 'production/upgrading.md'), 'utf8')
/** The program as documented. */
export const oldVersion = /^```ts snippet\n([\s\S]*?)^```$/m.exec(page)?.[1] ?? ''
export const newVersion = oldVersion.replace("version = '1'", "version = '2'")

export const token = 'operate'.repeat(5)
/** A fresh directory for each test. */
export let folder: string
let children: ChildProcess[]
beforeEach(() => {
  children = []
  folder = mkdtempSync(join(tmpdir(), 'nodosum-rollouts-'))
})
afterEach(async () => {
  const running = children.filter(({ exitCode, signalCode }) => (exitCode ?? signalCode) === null)
  await Promise.all(
    running.map((child) => {
      child.kill('SIGKILL')
      return once(child, 'exit')
    }),
  )
  rmSync(folder, { recursive: true, force: true })
})

export interface Shop {
  readonly child: ChildProcess
  /** The URL of its web server. */
  readonly url: string
  /** The URL of its admin port. */
  readonly admin: string
}

/** Starts a version of the program, and waits until its web server responds. */
export async function startShop(program: string, nodeId: string, cluster = 'shop'): Promise<Shop> {
  const [port = 0, adminPort = 0] = await freePorts(2)
  const flags = [...packageFlags, '--input-type=module-typescript', '-']
  const child = spawn(process.execPath, flags, {
    cwd: join(docs, '../packages/nodosum'),
    stdio: ['pipe', 'ignore', 'inherit'],
    env: {
      // Do not inherit other variables, which the node would read as options.
      PATH: process.env.PATH,
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      NODOSUM_PROFILE: 'development',
      NODOSUM_CLUSTER: cluster,
      NODOSUM_NODE_ID: nodeId,
      NODOSUM_DEVELOPMENT_DIRECTORY: join(folder, cluster),
      NODOSUM_ADMIN__PORT: String(adminPort),
      NODOSUM_ADMIN__TOKENS__OPERATE: token,
      NODOSUM_LOG_LEVEL: 'error',
      PORT: String(port),
    },
  })
  children.push(child)
  child.stdin?.end(program)
  const url = `http://127.0.0.1:${port}`
  await expect.poll(() => priceAt(url)).toContain('tea costs 3')
  return { child, url, admin: `http://127.0.0.1:${adminPort}` }
}

/** The expected response of a version. */
export const says = (version: string): string => `tea costs 3, says version ${version}`

async function priceAt(url: string): Promise<string> {
  try {
    const answer = await fetch(`${url}/tea`)
    return answer.ok ? await answer.text() : `status ${answer.status}`
  } catch (error) {
    return String(error)
  }
}

export interface Customers {
  /** All responses, including failures. */
  readonly answers: readonly string[]
  stop(): Promise<void>
}

/** @param where picks the shop before each request, like a load balancer */
export function startCustomers(where: () => Shop): Customers {
  const answers: string[] = []
  let isOver = false
  const one = async (): Promise<void> => {
    while (!isOver) answers.push(await priceAt(where().url))
  }
  const all = Promise.all([one(), one(), one(), one()])
  return {
    answers,
    stop: async () => {
      isOver = true
      await all
    },
  }
}

export interface Run {
  /** The output so far. */
  readonly said: () => string
  /** Its exit code. */
  readonly ended: Promise<number | null>
}

/** Runs a command in the folder of the test. */
export function run(command: string, env: Readonly<Record<string, string>> = {}): Run {
  const options = { cwd: folder, env: { ...process.env, ...env } }
  const child = spawn('/bin/sh', ['-c', `exec ${command}`], options)
  children.push(child)
  let said = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      said += chunk.toString()
    })
  }
  return { said: () => said, ended: once(child, 'close').then(([code]) => code) }
}
