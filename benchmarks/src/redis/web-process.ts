/** A server of a `--redis` case, or the process of all its Socket.IO clients: `web-process.ts <subject>`. */
import { setTimeout as sleep } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { handleCommands } from '../child.ts'
import { saveProfile, startProfile } from '../profile.ts'
import type { Backend, BackendSettings, LimitStore, OpenBackend } from './backend.ts'
import type { Hits } from './hit-ledger.ts'
import { createSender, fromBytes, type Rooms, roomNames, runIncrements, toBytes } from './load.ts'
import { RoomLedger } from './room-ledger.ts'
import { connectClient, startSocketServer } from './socket-io.ts'

export type Command =
  | { readonly command: 'open'; readonly settings: BackendSettings }
  | { readonly command: 'start-publisher' | 'subscribe' | 'listen'; readonly rooms: Rooms }
  | { readonly command: 'connect'; readonly rooms: Rooms; readonly port: number }
  | {
      readonly command: 'send' | 'await-servers' | 'await-clients' | 'await-events'
      readonly count: number
    }
  | { readonly command: 'increment'; readonly ms: number }
  | { readonly command: 'start-limiter' | 'usage' | 'memory' | 'profile' | 'close' }
  | { readonly command: 'save-profile'; readonly file: string }

export type Reply =
  | { readonly reply: 'done' }
  | { readonly reply: 'listening'; readonly port: number }
  | { readonly reply: 'hits'; readonly hits: Hits }
  | { readonly reply: 'usage'; readonly cpuUs: number }
  | { readonly reply: 'memory'; readonly retained: number; readonly resident: number }

/** Longer than any run, so that no count expires. */
const windowMs = 86_400_000

let ledger = new RoomLedger()
// The parent's set-up commands assign these before it starts a round.
let backend: Backend
let store: LimitStore
let send: (count: number) => Promise<void>
let countClients: () => Promise<number>
let failure: Error | null = null

function fail(error: unknown): void {
  failure ??= error instanceof Error ? error : new Error(String(error))
}

async function loadBackend(subject: string): Promise<OpenBackend> {
  if (subject === 'nodosum') return (await import('./nodosum-backend.ts')).openNodosum
  // Peers are not part of the workspace; a computed path keeps the compiler from following the import.
  return (await import(new URL('../../peers/redis-backend.ts', import.meta.url).href)).openRedis
}

async function run(command: Command): Promise<Reply> {
  switch (command.command) {
    case 'open':
      backend = await (await loadBackend(process.argv[2] ?? ''))(command.settings, fail)
      break
    case 'await-servers':
      await backend.waitForServers(command.count)
      break
    case 'start-publisher':
      send = createSender(command.rooms, (room, event) =>
        (command.rooms.isBytes
          ? backend.publishBytes(room, toBytes(event))
          : backend.publish(room, event)
        ).catch(fail),
      )
      break
    case 'subscribe':
      // The smoke test runs several workloads in one process.
      ledger = new RoomLedger()
      for (const room of roomNames(command.rooms)) {
        const handle = ledger.handlerFor(room)
        if (command.rooms.isBytes)
          await backend.subscribeBytes(room, (bytes) => handle(fromBytes(bytes)))
        else await backend.subscribe(room, handle)
      }
      break
    case 'listen': {
      const server = await startSocketServer(backend)
      send = createSender(command.rooms, server.emit)
      countClients = () => server.countClients()
      return { reply: 'listening', port: server.port }
    }
    case 'connect':
      for (const room of roomNames(command.rooms))
        await connectClient(command.port, room, ledger.handlerFor(room))
      break
    case 'await-clients':
      // Socket.IO does not report when an adapter has subscribed.
      while ((await countClients().catch(() => 0)) < command.count) await sleep(20)
      break
    case 'send':
      await send(command.count)
      break
    case 'await-events':
      await ledger.waitFor(command.count)
      break
    case 'start-limiter':
      store = await backend.createLimitStore(windowMs)
      break
    case 'increment':
      return { reply: 'hits', hits: await runIncrements(store, command.ms) }
    case 'usage': {
      const { user, system } = process.cpuUsage()
      return { reply: 'usage', cpuUs: user + system }
    }
    case 'memory': {
      setFlagsFromString('--expose-gc')
      // The second collection waits for the first one's buffers to be freed.
      runInNewContext('gc(); gc()')
      const { heapUsed, external, rss } = process.memoryUsage()
      return { reply: 'memory', retained: heapUsed + external, resident: rss }
    }
    case 'profile':
      await startProfile()
      break
    case 'save-profile':
      await saveProfile(command.file)
      break
    case 'close':
      process.exit()
  }
  return { reply: 'done' }
}

handleCommands(async (command: Command): Promise<Reply> => {
  const reply = await run(command)
  if (failure !== null) throw failure
  return reply
})
