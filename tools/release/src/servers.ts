/** Starts the third-party servers that the programs of a page need. */
import { freePort } from '../../test-support/src/free-ports.ts'
import { isInstalled, MissingFromSystem } from '../../test-support/src/system-programs.ts'
import { start } from './child-process.ts'

export type ServerName = 'nats-server' | 'redis-server'

interface Kind {
  readonly argumentsFor: (port: number) => readonly string[]
  /** The output that signals that the server accepts connections. */
  readonly ready: string
  /** The environment variable from which the pages' programs read the address. */
  readonly variable: string
  readonly scheme: string
}

const kinds: Readonly<Record<ServerName, Kind>> = {
  'nats-server': {
    argumentsFor: (port) => ['-a', '127.0.0.1', '-p', `${port}`, '-js', '-sd', 'jetstream'],
    ready: 'Server is ready',
    variable: 'NATS_URL',
    scheme: 'nats',
  },
  'redis-server': {
    argumentsFor: (port) => ['--bind', '127.0.0.1', '--port', `${port}`, '--save', ''],
    ready: 'Ready to accept connections',
    variable: 'REDIS_URL',
    scheme: 'redis',
  },
}

export const serverNames: readonly ServerName[] = ['nats-server', 'redis-server']

export interface RunningServer {
  /** Environment variables with the server's address. */
  readonly variables: Readonly<Record<string, string>>
  stop(): Promise<unknown>
}

/**
 * Starts a server on a free loopback port, even if another instance is running.
 *
 * @param folder the directory for its files
 * @throws {MissingFromSystem}
 */
export async function startServer(name: ServerName, folder: string): Promise<RunningServer> {
  if (!isInstalled(name)) {
    throw new MissingFromSystem(`${name} not found; on Debian: apt-get install ${name}`)
  }
  const { argumentsFor, ready, variable, scheme } = kinds[name]
  const port = await freePort()
  const server = start(name, argumentsFor(port), { cwd: folder })
  await server.prints(ready)
  return { variables: { [variable]: `${scheme}://127.0.0.1:${port}` }, stop: server.stop }
}
