import { mkdtemp, rm } from 'node:fs/promises'
import { isIP } from 'node:net'
import { constants, tmpdir } from 'node:os'
import { basename, dirname, extname, join, resolve } from 'node:path'
import getPort, { portNumbers } from 'get-port'
import { isScript } from '../user-program.ts'
import { Copies } from './copies.ts'
import { startPostgres } from './embedded-postgres.ts'
import { type Keyboard, keysHelp, listenToKeys, listenToLines } from './keys.ts'
import { Log } from './log.ts'
import { watchSources } from './watch.ts'

export interface DevOptions {
  readonly count: number
  /** Restarts the instances when the sources change. */
  readonly watch: boolean
  readonly json: boolean
  /** Starts an embedded PostgreSQL for the instances. */
  readonly postgres: boolean
}

const portDefault = 3_000

/**
 * Runs instances of a program as one cluster until the user stops it.
 *
 * @param argv a script for Node.js, or a command such as `npm start`
 * @returns the exit code
 */
export async function dev(argv: readonly string[], options: DevOptions): Promise<number> {
  const { count, watch } = options
  const [program = ''] = argv
  const folder = isScript(argv) ? dirname(resolve(program)) : process.cwd()
  const name = isScript(argv) ? basename(program, extname(program)) : basename(folder)
  const ports = await freePorts(count)
  const names = ports.map((_, at) => `${nameOfNode(name)}-${at + 1}`)
  const log = new Log(names, options.json)
  const postgres = options.postgres ? await startPostgres(folder, (text) => log.info(text)) : null
  const directory = await mkdtemp(join(tmpdir(), 'nodosum-dev-'))
  const { stdin } = process
  const copies = new Copies(
    names.map((each, at) => ({
      name: each,
      number: at + 1,
      argv,
      port: ports[at] as number,
      variables: postgres?.variables,
      directory,
      log,
    })),
    { log, endsAlone: !watch && !stdin.isTTY },
  )
  let code: number | null = null
  const end = (reason: 'quit' | 'SIGINT' | 'SIGTERM' | 'SIGHUP'): void => {
    if (code !== null) return copies.kill()
    code = reason === 'quit' ? 0 : 128 + constants.signals[reason]
    log.info('Draining and stopping the instances; press Ctrl-C to kill them now')
    void copies.close()
  }
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
  for (const signal of signals) process.on(signal, end)
  const keyboard: Keyboard = {
    count,
    chosen: (number) => log.info(`${names[number - 1]}: ${keysHelp}`),
    order: (number, order) => copies.order(number, order),
    interrupt: () => end('SIGINT'),
    quit: () => end('quit'),
    info: (text) => log.info(text),
  }
  const release = stdin.isTTY ? listenToKeys(stdin, keyboard) : listenToLines(stdin, keyboard)
  const watcher = watch
    ? watchSources(folder, {
        changed: (file) => copies.sourcesChanged(file),
        failed: (error) => log.info(`Cannot watch the source files: ${error.message}`),
      })
    : null
  const url = await copies.start()
  const each = names.map((copy, at) => `${copy} (PORT ${ports[at]})`).join(', ')
  log.info(`Dashboard: ${url}\n${each}`)
  if (postgres !== null) log.info(`PostgreSQL: ${postgres.variables.DATABASE_URL}`)
  if (stdin.isTTY) log.info(`Keys: 1 to ${count} select an instance, then ${keysHelp}. q quits`)
  const succeeded = await copies.over()
  release()
  await watcher?.close()
  await postgres?.close()
  for (const signal of signals) process.removeListener(signal, end)
  await rm(directory, { recursive: true, force: true })
  return code ?? (succeeded ? 0 : 1)
}

/** Picks one port per instance for the program's own web server, counting up from PORT or 3000. */
async function freePorts(count: number): Promise<readonly number[]> {
  const { HOST = '', PORT } = process.env
  const wanted = Number(PORT)
  // Ports below 1024 are privileged.
  const from = wanted >= 1_024 && wanted <= 65_000 ? wanted : portDefault
  const ports: number[] = []
  while (ports.length < count) {
    // `getPort` never returns the same port twice.
    const port = portNumbers(from, from + 500)
    ports.push(await getPort({ port, ...(isIP(HOST) !== 0 && { host: HOST }) }))
  }
  return ports
}

/** Keeps only characters that are valid in a node id, and leaves space for the instance number. */
function nameOfNode(name: string): string {
  return name.replace(/[^\w.-]+/g, '-').slice(0, 48) || 'app'
}
