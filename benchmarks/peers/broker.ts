/** Starts the broker of a compared product, for one pair of processes. */
import { spawn } from 'node:child_process'
import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePort } from '../../tools/test-support/src/free-ports.ts'

const startTimeoutMs = 10_000

export interface Broker {
  readonly port: number
  readonly pid: number | undefined
  stop(): void
}

/** @param argumentsFor returns the arguments that make the command listen on a port of `host` */
export async function startBroker(
  command: string,
  argumentsFor: (port: number) => readonly string[],
  host = '127.0.0.1',
): Promise<Broker> {
  const port = await freePort()
  const server = spawn(command, argumentsFor(port), { stdio: 'ignore' })
  const stop = (): void => void server.kill('SIGKILL')
  process.once('exit', stop)
  const deadlineMs = performance.now() + startTimeoutMs
  while (!(await accepts(host, port))) {
    if (performance.now() > deadlineMs) throw new Error(`${command} did not start`)
    await sleep(20)
  }
  return { port, pid: server.pid, stop }
}

function accepts(host: string, port: number): Promise<boolean> {
  const socket = connect(port, host)
  return new Promise((resolve) => {
    socket.once('connect', () => resolve(true))
    socket.once('error', () => resolve(false))
  }).then((isOpen) => {
    socket.destroy()
    return isOpen === true
  })
}
