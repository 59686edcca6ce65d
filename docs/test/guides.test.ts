/** Runs the manual's programs that need a client or a database, as a reader would. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generateSecret } from 'nodosum'
import { afterEach, assert, beforeEach, describe, expect, it, vi } from 'vitest'
import { compiled } from '../../tools/test-support/src/compiled.ts'
import { freePorts } from '../../tools/test-support/src/free-ports.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'

const docs = join(import.meta.dirname, '..')
const postgres = onePostgres()
/** Each program loads the packages from source, which is slow on saturated cores. */
const startUp = { timeout: 60_000 }

let folder: string
let children: ChildProcess[]
beforeEach(() => {
  children = []
  folder = mkdtempSync(join(tmpdir(), 'nodosum-guides-'))
})
afterEach(async () => {
  for (const child of children) {
    if ((child.exitCode ?? child.signalCode) !== null) continue
    child.kill('SIGKILL')
    await once(child, 'exit')
  }
  rmSync(folder, { recursive: true, force: true })
})

function programsOf(guide: string): string[] {
  const page = readFileSync(join(docs, guide), 'utf8')
  return [...page.matchAll(/^```ts snippet\n([\s\S]*?)^```$/gm)].map(([, code = '']) => code)
}

function start(
  program: string,
  variables: Record<string, string> = {},
  // The frameworks are installed in this package.
  cwd: string = join(docs, '../packages/nodosum'),
): { child: ChildProcess; printed: () => string } {
  const flags = [...packageFlags, '--input-type=module', '-']
  const child = spawn(process.execPath, flags, {
    cwd,
    env: {
      PATH: process.env.PATH,
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      ...(variables.NODOSUM_SECRET === undefined && { NODOSUM_PROFILE: 'development' }),
      ...variables,
      // Isolate this test's development cluster.
      HOME: folder,
      TMPDIR: folder,
      XDG_STATE_HOME: folder,
    },
  })
  children.push(child)
  child.stdin.end(compiled(program))
  let printed = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      printed += chunk.toString()
    })
  }
  return { child, printed: () => printed }
}

async function endOf(child: ChildProcess): Promise<string> {
  if ((child.exitCode ?? child.signalCode) === null) await once(child, 'exit')
  return child.signalCode ?? `exit ${child.exitCode}`
}

describe("the README's", () => {
  const [example = '', production = ''] = programsOf('../README.md')

  it('example gets its answers from another process after a kill, and no call fails', async () => {
    const copies = [start(example), start(example), start(example)]
    /** Waits until the latest answer of each copy comes from the same one of them. */
    const ownerAmong = (running: typeof copies) =>
      vi.waitFor(() => {
        const pids = running.map(({ printed }) =>
          printed()
            .match(/(?<=by process )\d+/g)
            ?.at(-1),
        )
        const owner = running.find(({ child }) => pids.every((pid) => Number(pid) === child.pid))
        assert(owner, running.map(({ printed }) => printed()).join('\n'))
        return owner
      }, startUp)

    const owner = await ownerAmong(copies)
    owner.child.kill('SIGKILL')
    const survivors = copies.filter((copy) => copy !== owner)
    await ownerAmong(survivors)
    for (const { printed } of survivors) expect(printed()).not.toContain('NodosumError')
  })

  it('production program forms a cluster with only a secret and an empty database', async () => {
    const { pool, url } = await postgres()
    await pool.query('CREATE DATABASE readme TEMPLATE template0')
    const variables = {
      DATABASE_URL: url({ database: 'readme' }),
      NODOSUM_SECRET: generateSecret(),
      NODOSUM_LISTEN__HOST: '127.0.0.1',
      NODOSUM_LISTEN__PORT: '0',
    }
    const program = `${production}setInterval(() => console.log('members:', node.members().length), 200)`
    const copies = [start(program, variables), start(program, variables)]
    for (const { printed } of copies) await expect.poll(printed, startUp).toContain('members: 2')
    for (const { child, printed } of copies) {
      child.kill('SIGTERM')
      expect(await endOf(child), printed()).toBe('SIGTERM')
    }
  })
})

describe('the program in the guide for', () => {
  it('Fastify serves probes and orders, reports errors, and shuts down gracefully', async () => {
    const [port = 0] = await freePorts(1)
    const [program = ''] = programsOf('recipes/fastify.md')
    const sold = /^( *)if \(count\.value === 0\)/m
    expect(program).toMatch(sold)
    const { child, printed } = start(
      program.replace(sold, "if (sku === 'broken') throw new Error('no shelf')\n$&"),
      { PORT: String(port) },
    )
    const ask = async (path: string, method = 'GET'): Promise<string> => {
      try {
        const answer = await fetch(`http://127.0.0.1:${port}/${path}`, { method })
        return `${answer.status} ${await answer.text()}`
      } catch (error) {
        return `${error}: ${printed()}`
      }
    }
    await expect.poll(() => ask('readiness'), startUp).toMatch(/^200 {"status":"ok"/)
    expect(await ask('liveness')).toMatch(/^200 {"status":"ok"/)
    const orders: string[] = []
    for (let order = 1; order <= 4; order++) orders.push(await ask('orders/tea', 'POST'))
    expect(orders).toEqual([
      expect.stringMatching(/^20\d {"left":2/),
      expect.stringMatching(/^20\d {"left":1/),
      expect.stringMatching(/^20\d {"left":0/),
      expect.stringMatching(/^409 .*tea is sold out/),
    ])
    expect(await ask('orders/broken', 'POST')).toMatch(/^500 .*ERR_NODOSUM_REMOTE_ERROR/)
    child.kill('SIGTERM')
    expect(await endOf(child), printed()).toBe('SIGTERM')
  })

  it('Express runs a job, rejects an invalid one, and shows the dashboard only to admins', async () => {
    const [port = 0] = await freePorts(1)
    const [program = '', dashboard = ''] = programsOf('recipes/express.md')
    const login = `app.use((req, _res, next) => {
      req.user = { email: 'ada@example.com', isAdmin: req.get('cookie') === 'admin' }
      next()
    })\n`
    const { child, printed } = start(
      program.replace("'data'", JSON.stringify(join(folder, 'data'))) + login + dashboard,
      { PORT: String(port) },
    )
    await expect.poll(printed, startUp).toContain(`port: ${port}`)
    const ask = (path: string, init?: RequestInit) => fetch(`http://127.0.0.1:${port}${path}`, init)
    const headers = { 'content-type': 'application/json' }
    const post = (to: string) =>
      ask('/mails', { method: 'POST', headers, body: JSON.stringify({ to }) })

    const { id } = (await (await post('ada@example.com')).json()) as { id: string }
    await expect
      .poll(async () => (await ask(`/mails/${id}`)).json(), startUp)
      .toEqual({ state: 'completed', result: 'sent to ada@example.com' })
    expect((await post('ada')).status).toBe(400)
    expect((await ask('/mails/unknown')).status).toBe(404)
    expect((await ask('/admin/api/v1/cluster', { headers: { cookie: 'admin' } })).status).toBe(200)
    expect((await ask('/admin/api/v1/cluster')).status).toBeOneOf([401, 403])
    child.kill('SIGTERM')
    expect(await endOf(child), printed()).toBe('SIGTERM')
  })

  it('a shared document keeps its edits through a deploy', async () => {
    const [program = ''] = programsOf('recipes/shared-document.md')
    const { child, printed } = start(program, {}, docs)
    expect(await endOf(child), printed()).toBe('exit 0')
    expect(printed()).toContain('No edit is lost.')
  })

  it('events runs both subscribers', async () => {
    const [program = ''] = programsOf('guide/events.md')
    const { printed } = start(program.replace("'data'", JSON.stringify(join(folder, 'data'))))
    await expect.poll(printed, startUp).toContain('invoiced order 1')
    await expect.poll(printed, startUp).toContain('confirmed order 1')
  })

  it('a worker finishes its in-flight mail before it exits', async () => {
    const [worker = '', shop = ''] = programsOf('recipes/worker.md')
    const work = 'await setTimeout('
    expect(worker).toContain(work)
    const { child, printed } = start(
      worker
        .replace('admin: {}', 'admin: { port: 0 }')
        .replace(work, `console.log('begun')\n${work}`),
    )
    await expect.poll(printed, startUp).toContain('probes: ')
    const [, readiness = ''] = /probes: (\S+)/.exec(printed()) ?? []
    expect((await fetch(readiness)).status).toBe(200)
    const customer = start(shop.replace("'data'", JSON.stringify(join(folder, 'data'))))
    await expect.poll(printed, startUp).toContain('begun')
    child.kill('SIGTERM')
    expect(await endOf(child), printed()).toBe('SIGTERM')
    expect(printed()).toContain('welcome, a@example.org')
    expect(await endOf(customer.child), customer.printed()).toBe('exit 0')
  })
})

describe('on PostgreSQL', () => {
  /** A pool without options would need PGPASSWORD, which would hide a connection that has lost its password. */
  async function startOnPostgres(program: string) {
    const { config, url } = await postgres()
    const configured = program.replace('new pg.Pool()', `new pg.Pool(${JSON.stringify(config)})`)
    return start(configured, { DATABASE_URL: url() })
  }

  it("the outbox guide's program records the payment of its order", async () => {
    const { pool } = await postgres()
    await pool.query('CREATE TABLE orders (id text); CREATE TABLE payments (order_id text)')
    const [program = ''] = programsOf('guide/outbox.md')
    const { printed } = await startOnPostgres(`${program}console.log('order placed')`)
    await expect.poll(printed, startUp).toContain('order placed')
    const paid = 'SELECT id FROM orders JOIN payments ON order_id = id'
    await expect.poll(async () => (await pool.query(paid)).rows).toEqual([{ id: '1' }])
  })

  it("the events guide's transaction reaches both subscribers", async () => {
    const { pool } = await postgres()
    await pool.query('CREATE TABLE IF NOT EXISTS orders (id text)')
    const [outbox = ''] = programsOf('guide/outbox.md')
    const [program = '', ...parts] = programsOf('guide/events.md')
    const transaction = parts.find((code) => code.includes('await inTransaction')) ?? ''
    const { printed } = await startOnPostgres(
      [
        "import { postgresStore } from 'nodosum/postgres'",
        "import pg from 'pg'",
        'const pool = new pg.Pool()',
        /^async function inTransaction.*?^}$/ms.exec(outbox)?.[0],
        program
          .slice(0, program.indexOf('await node.emit'))
          .replace("dataDirectory: 'data'", 'store: postgresStore(pool)'),
        transaction.slice(transaction.indexOf('await inTransaction')),
      ].join('\n'),
    )
    await expect.poll(printed, startUp).toContain('invoiced order 2')
    await expect.poll(printed, startUp).toContain('confirmed order 2')
  })

  it.each([
    ['guide/job-ids.md', ['kept', 'true', 'indexed the final text']],
    ['guide/long-jobs.md', ['intro.mp4, encoded on attempt 1, uploaded on attempt 2']],
    ['guide/schedules.md', ['Asia/Tokyo', 'true']],
    ['guide/clients.md', ['added']],
  ])('the program in %s prints what its comments say, and exits', async (guide, lines) => {
    const { pool } = await postgres()
    await pool.query(readFileSync(join(docs, '../packages/store/postgres/schema.sql'), 'utf8'))
    const program = programsOf(guide).find((code) => code.includes('postgresStore('))
    const { child, printed } = await startOnPostgres(program ?? '')
    await once(child, 'close')
    expect(await endOf(child), printed()).toBe('exit 0')
    expect(printed().split('\n')).toEqual(expect.arrayContaining(lines))
  })
})

describe('the Redis recipe', () => {
  const [sessions = '', values = ''] = programsOf('recipes/replacing-redis.md')

  it('shares a session between processes that start together, until it expires', async () => {
    const { pool, url } = await postgres()
    const ports = await freePorts(2)
    const variables = { DATABASE_URL: url(), SESSION_SECRET: generateSecret() }
    const copies = ports.map((port) =>
      start(
        `${sessions}.on('listening', () => console.log('serving'))`,
        { ...variables, PORT: String(port) },
        docs,
      ),
    )
    for (const { printed } of copies) await expect.poll(printed, startUp).toContain('serving')
    let cookie = ''
    const visit = async (at: number): Promise<string> => {
      const answer = await fetch(`http://127.0.0.1:${ports[at]}/visits`, {
        method: 'POST',
        headers: { cookie },
      })
      cookie = answer.headers.get('set-cookie')?.split(';')[0] ?? cookie
      return answer.text()
    }
    expect([await visit(0), await visit(1), await visit(0)]).toEqual(['1', '2', '3'])
    await pool.query("UPDATE session SET expire = expire - interval '25 hours'")
    expect(await visit(1)).toBe('1')
  })

  it('deletes only expired values, and survives the loss of its connections', async () => {
    const { pool, url } = await postgres()
    const use = `
      await cache.set('stale'.repeat(100), 'a\\0b', 1)
      await cache.set('lasting', { expires: 1 })
      await cache.set('read', 1, 1)
      for (const set = Date.now(); Date.now() <= set + 1; );
      console.log('expired:', await cache.has('read'), await cache.get('read'))
      store.once('error', () => console.log('pool error'))
      store.once('error', () => setInterval(() => cache.get('lasting').then(console.log, () => {}), 100))
      await node.schedules.trigger('prune-cache')`
    const { printed } = start(values + use, { DATABASE_URL: url(), PGAPPNAME: 'cache' }, docs)
    await expect.poll(printed, startUp).toContain('expired: false undefined')
    expect(printed()).toContain('{ cents: 450 }')
    await expect
      .poll(async () => (await pool.query('SELECT key FROM keyv ORDER BY key')).rows, startUp)
      .toEqual([{ key: 'lasting' }, { key: 'price:tea' }])
    // The pool emits an error only for an idle connection, and all may be busy.
    const disconnect = async (): Promise<string> => {
      await pool.query(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'cache'",
      )
      return printed()
    }
    await expect.poll(disconnect, { ...startUp, interval: 500 }).toContain('pool error')
    await expect.poll(printed, startUp).toContain('{ expires: 1 }')
  })
})
