/** Runs the scenario of `dial-out-only.test.ts` in a network namespace, and prints the results of its jobs. */
import { execFileSync } from 'node:child_process'
import { silentLogger } from '@nodosum/kernel'
import { contract, createNode, generateSecret, job, type Node } from 'nodosum'
import { postgresStore } from 'nodosum/postgres'
import pg from 'pg'
import { z } from 'zod'

const math = contract('math', { double: job({ payload: z.number(), result: z.number() }) })
const secret = generateSecret()
const pool = new pg.Pool(JSON.parse(process.argv[2] ?? '{}') as pg.PoolConfig)
const workerPorts = [7_100, 7_101]

function start(port: number): Promise<Node> {
  return createNode({
    cluster: 'shop',
    secret,
    logger: silentLogger,
    listen: { host: '127.0.0.1', port },
    store: postgresStore(pool),
    applications: workerPorts.includes(port) ? [math.implement({ double: (n) => 2 * n })] : [],
  })
}

async function runJob(web: Node, payload: number): Promise<number> {
  const { id } = await web.enqueue(math.double, payload)
  return await web.jobs.result(math.double, id)
}

execFileSync('ip', ['link', 'set', 'lo', 'up'])
execFileSync('nft', [
  `add table inet test; add chain inet test in { type filter hook input priority 0; };
   add rule inet test in meta l4proto { tcp, udp } th dport { ${workerPorts.join(', ')} } ct state new drop`,
])
const first = await start(7_000)
for (const port of workerPorts) await start(port)
const before = await runJob(first, 1)
// Now no member accepts a connection.
await first.close()
const after = await runJob(await start(7_001), 2)
console.log(JSON.stringify([before, after]))
process.exit(0)
