/** A node of `idle-statements`, in the form of production: a secret, PostgreSQL and default options. */
import pg from 'pg'
import { handleCommands } from '../child.ts'
import { postgresUrl } from './job-queue.ts'
import { load, payload } from './nodosum-queue.ts'

export type Command =
  | { readonly command: 'start'; readonly port: number; readonly release: string | undefined }
  | { readonly command: 'members' | 'close' }

export interface Reply {
  readonly reply: 'members'
  readonly alive: number
}

const secret = 'c2VjcmV0IG9mIHRoZSBpZGxlIGJlbmNobWFyayAwMTIzNDU2Nzg5'
let node: import('nodosum').Node | undefined

async function start(port: number, release: string | undefined): Promise<void> {
  const { contract, createNode, job } = await load<typeof import('nodosum')>('nodosum', release)
  const { postgresStore } = await load<typeof import('@nodosum/store')>('@nodosum/store', release)
  const mails = contract('mails', { send: job({ payload }) })
  node = await createNode({
    cluster: 'benchmark',
    secret,
    listen: { host: '127.0.0.1', port: 0 },
    logLevel: 'error',
    store: postgresStore(new pg.Pool({ connectionString: postgresUrl(port) })),
    applications: [mails.implement({ send: async () => undefined })],
  })
}

handleCommands(async (command: Command): Promise<Reply> => {
  if (command.command === 'close') return process.exit()
  if (command.command === 'start') await start(command.port, command.release)
  const alive = node?.members().filter(({ state }) => state === 'alive') ?? []
  return { reply: 'members', alive: alive.length }
})
