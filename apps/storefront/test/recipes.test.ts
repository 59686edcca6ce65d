/** Runs the two recipes that the app follows. Their libraries are installed in this package. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { io } from 'socket.io-client'
import { afterAll, expect, it, onTestFinished } from 'vitest'
import { compiled } from '../../../tools/test-support/src/compiled.ts'
import { freePorts } from '../../../tools/test-support/src/free-ports.ts'
import { withSeparateAdapters } from '../../../tools/test-support/src/separate-adapters.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import { eventually } from './instance.ts'

const home = mkdtempSync(join(tmpdir(), 'nodosum-recipes-'))
afterAll(() => rmSync(home, { recursive: true, force: true }))

function programOf(recipe: string, heading = '# '): string {
  const page = readFileSync(join(import.meta.dirname, '../../../docs/recipes', recipe), 'utf8')
  return /^```ts snippet\n([\s\S]*?)^```$/m.exec(page.slice(page.indexOf(heading)))?.[1] ?? ''
}

function start(program: string, port = 0) {
  const { NODE_COMPILE_CACHE } = process.env
  const child = spawn(process.execPath, [...packageFlags, '--input-type=module', '-'], {
    cwd: import.meta.dirname,
    env: {
      NODE_COMPILE_CACHE,
      NODOSUM_PROFILE: 'development',
      PORT: String(port),
      HOME: home,
      TMPDIR: home,
      XDG_STATE_HOME: home,
    },
  })
  const exited = once(child, 'exit')
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL')
    await exited
  }
  onTestFinished(kill)
  child.stdin.end(compiled(withSeparateAdapters(program)))
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      output += chunk
    })
  }
  return { kill, prints: (text: string) => eventually(() => expect(output).toContain(text)) }
}

it('the cache recipe discards a load that an invalidation or a gap overtakes', async () => {
  const endingWith = (code: string): string =>
    programOf('cache-invalidation.md').replace('await node.close()', code)
  const reader = start(
    endingWith(`
      const { read } = database
      let notify
      await node.subscribe(prices.changed, {}, (sku) => notify?.(sku), { onGap: () => notify?.('gap') })
      for (const sku of ['milk', 'gap']) {
        database.read = () => new Promise((resolve) => {
          notify = (event) => event === sku && setImmediate(resolve, 'old')
        })
        const inFlight = getPrice(sku)
        database.read = read
        table.set(sku, 'new')
        console.log('loading', sku)
        console.log(sku, await inFlight, await getPrice(sku))
      }`),
  )
  await reader.prints('450\n500\n')
  await reader.prints('loading milk')
  const writer = start(endingWith("setInterval(setPrice, 200, 'milk', 1)"))
  await reader.prints('milk old new')
  await writer.kill()
  await reader.prints('gap old new')
})

it('the presence recipe counts several tabs once, and drops the users of a killed node', async () => {
  const [here = 0, there = 0] = await freePorts(2)
  const program = programOf('socket-io.md', '## Presence')
  await start(program, here).prints(`port: ${here}`)
  const victim = start(program, there)
  await victim.prints(`port: ${there}`)
  const openTab = (port: number, user: string) => {
    const socket = io(`http://127.0.0.1:${port}`, {
      auth: { user },
      transports: ['websocket'],
      forceNew: true,
    })
    onTestFinished(() => void socket.close())
    return socket
  }
  let online: string[] = []
  openTab(here, 'ada').on('online', (users: string[]) => {
    online = users.sort()
  })
  const [, , eve] = ['ada', 'bob', 'eve'].map((user) => openTab(there, user))
  await eventually(() => expect(online).toEqual(['ada', 'bob', 'eve']))
  eve?.close()
  await eventually(() => expect(online).toEqual(['ada', 'bob']))
  await victim.kill()
  await eventually(() => expect(online).toEqual(['ada']))
})
