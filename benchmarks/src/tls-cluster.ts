import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Child } from './child.ts'
import { type ClusterWork, measureRest, measureTraffic } from './cluster.ts'
import { identityOf } from './credentials.ts'
import type { Round } from './pair.ts'
import { connectInTurns, type ForAll } from './running-cluster.ts'
import type { TlsCommand, TlsReply } from './tls-cluster-process.ts'

type Process = Child<TlsCommand, TlsReply>

/** The control of `clusterRound`: the same processes, certificates, mesh and traffic on bare TLS sockets. */
export async function tlsClusterRound({ nodes, ms }: ClusterWork): Promise<Round> {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-benchmark-'))
  const ids = Array.from({ length: nodes }, (_, at) => `node-${at + 1}`)
  const processes = new Map<string, Process>(
    ids.map((id) => [id, new Child(id, '../dist/tls-cluster-process.js', [id], { isBuilt: true })]),
  )
  const all: ForAll<Process> = (request) =>
    Promise.all([...processes].map(([id, one]) => request(one, id)))
  try {
    await all((one) => one.reply('ready'))
    const ports = new Map<string, number>()
    for (const [id, one] of processes) {
      const identity = await identityOf(directory, id)
      ports.set(id, (await one.request({ command: 'listen', identity }, 'listening')).port)
    }
    const startedMs = performance.now()
    await connectInTurns([...processes.values()], (one) =>
      one.request({ command: 'connect', ports }, 'done'),
    )
    const allConnectedS = (performance.now() - startedMs) / 1_000
    // These processes have no periodic work, so a short rest is enough.
    const resting = await measureRest(all, ms)
    const round = await measureTraffic(all, ms)
    return { ...round, more: { allConnectedS, ...resting, ...round.more } }
  } finally {
    await all((one) => one.close({ command: 'close' }))
    rmSync(directory, { recursive: true, force: true })
  }
}
