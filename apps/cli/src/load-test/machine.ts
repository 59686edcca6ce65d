/** One machine's part of a load test. The command's own process is its first node. */
import { fork } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { networkInterfaces } from 'node:os'
import { fileURLToPath } from 'node:url'
import { isNodosumError } from '@nodosum/kernel'
import { clusterSettings } from '../connection/settings.ts'
import { Failure, failureOf } from '../failure.ts'
import { duration } from '../format.ts'
import { printNotice, show } from '../output.ts'
import { direct, type Goal, gatherMs } from './director.ts'
import { control, directorId } from './protocol.ts'
import { renderResult, verdictOf } from './result.ts'
import { type NodeSettings, startTrafficNode } from './traffic-node.ts'

export interface LoadTestFlags extends Goal {
  readonly seed: string
  readonly port: number
  readonly processes: number
  readonly hubs?: boolean
  readonly json?: boolean
}

/** The largest cluster for the default profile. */
const smallClusterMax = 20

const reminderMs = 10_000

/** Resolves to whether the test has passed. The nodes end with this process. */
export async function runMachine(flags: LoadTestFlags): Promise<boolean> {
  const { seed, port, processes } = flags
  const isSeed = Object.values(networkInterfaces()).some((addresses) =>
    addresses?.some(({ address }) => address === seed),
  )
  const settingsOf = nodeSettings(flags, isSeed)
  printNotice(isSeed ? 'This machine is the seed.' : `Joining the seed ${seed}.`)
  const silence = `The seed ${seed} has not answered. It needs the same command and NODOSUM_SECRET, and port ${port} open for UDP and TCP.`
  const reminder = isSeed ? undefined : setTimeout(printNotice, reminderMs, silence)
  const verdict = Promise.withResolvers<readonly string[]>()
  const stop = new AbortController()
  const listener = { onInterrupt: () => stop.abort(), onFinish: verdict.resolve }
  const node = await startTrafficNode(settingsOf(0), listener)
    .catch((error: unknown) => {
      if (!isNodosumError(error, 'ERR_NODOSUM_JOIN_TIMEOUT')) throw failureOf(error)
      // The library's remedies are options that this command does not have.
      throw new Failure('failed', `Could not join within ${duration(gatherMs)}. ${silence}`, {
        code: error.code,
        cause: error,
      })
    })
    .finally(() => clearTimeout(reminder))
  node.on('member', ({ member: { nodeId, state } }) => {
    if (nodeId === directorId && (state === 'failed' || state === 'left'))
      verdict.resolve([`the seed ${seed} went missing`])
  })
  for (let index = 1; index < processes; index++) await startWorker(settingsOf(index))
  // The seed ends the test in order. If this machine just exited, the calls to it would count as failed.
  const tellSeed = (): unknown =>
    node
      .request(control.interrupt, null, { to: directorId })
      .catch(() => verdict.resolve(['the test was interrupted']))
  const interrupt = isSeed ? listener.onInterrupt : tellSeed
  process.once('SIGINT', interrupt)
  // A SIGTERM to the group arrives twice if a parent, such as npx or timeout, also forwards it.
  process.on('SIGTERM', interrupt)
  if (isSeed) {
    const result = await direct(node, flags, stop.signal)
    show(flags, result, renderResult)
    return result.passed
  }
  printNotice('Joined. The seed prints the progress and the result.')
  const problems = await verdict.promise
  printNotice(verdictOf(problems))
  return problems.length === 0
}

function nodeSettings(flags: LoadTestFlags, isSeed: boolean): (index: number) => NodeSettings {
  const { seed, port, processes, machines, hubs = false } = flags
  const isIPv6 = seed.includes(':')
  const seeds = `${isIPv6 ? `[${seed}]` : seed}:${port}`
  const { hasSecret, variables: env } = clusterSettings({ seeds }, process.env)
  if (!hasSecret) {
    const remedy = 'Run `nodosum secret generate` once, and set the result on every machine'
    throw new Failure('config', `NODOSUM_SECRET is not set. ${remedy}`)
  }
  const machine = randomBytes(4).toString('hex')
  return (index) => ({
    env,
    options: {
      cluster: 'nodosum-load-test',
      nodeId: isSeed && index === 0 ? directorId : `load-${machine}-${index}`,
      profile: machines * processes > smallClusterMax ? 'medium' : 'small',
      listen: { port: port + index, ...(isSeed ? { host: seed } : isIPv6 && { host: '::' }) },
      join: { alone: isSeed && index === 0, timeoutMs: gatherMs },
      tags: { machine, processes: String(processes) },
      hubs,
    },
  })
}

function startWorker(settings: NodeSettings): Promise<void> {
  const worker = fork(fileURLToPath(import.meta.resolve('#load-test-worker')))
  return new Promise((resolve, reject) => {
    const fail = (why: unknown): void =>
      reject(new Failure('failed', `A process of the load test could not start: ${why}`))
    worker.on('error', fail)
    worker.once('exit', (code, signal) => fail(`it exited with ${code ?? signal}`))
    worker.once('message', (problem) => (problem === '' ? resolve() : fail(problem)))
    worker.send(settings)
  })
}
