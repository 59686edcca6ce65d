import { execFile } from 'node:child_process'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { generateGossipKey, type NodeOptions } from 'nodosum'
import { cluster, identityOf } from './credentials.ts'
import type { Round } from './pair.ts'
import type { Work } from './subject.ts'

const script = join(import.meta.dirname, '../dist/start-process.js')
const timeoutMs = 60_000

/**
 * Measures the CPU time of `import` and `createNode` in a new process, for the first node of a cluster with
 * certificates, or its resident memory. Call `buildPackages()` first.
 */
export async function startRound({
  entry = 'nodosum',
  restMs,
}: Extract<Work, { readonly kind: 'start' }>): Promise<Round> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'nodosum-benchmark-'))
  const options: NodeOptions = {
    cluster,
    nodeId: 'first',
    listen: { host: '127.0.0.1', port: 0 },
    join: { alone: true },
    identity: await identityOf(directory.path, 'first'),
    gossipKeys: [generateGossipKey()],
    logLevel: 'error',
  }
  // A new container has no compile cache.
  const env = {
    ...process.env,
    NODE_DISABLE_COMPILE_CACHE: '1',
    BENCHMARK_OPTIONS: JSON.stringify(options),
  }
  const startedMs = performance.now()
  const { stdout } = await promisify(execFile)(
    process.execPath,
    [script, entry, String(restMs ?? 0)],
    {
      env,
      timeout: timeoutMs,
    },
  )
  const { importUs, totalUs, rssBytes } = JSON.parse(stdout) as Record<
    'importUs' | 'totalUs' | 'rssBytes',
    number
  >
  return {
    seconds: (performance.now() - startedMs) / 1_000,
    count: 1,
    cpuUs: totalUs,
    value: restMs === undefined ? totalUs / 1_000 : rssBytes / 2 ** 20,
    more: { importMs: importUs / 1_000 },
  }
}
