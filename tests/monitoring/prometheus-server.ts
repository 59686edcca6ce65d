import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { metricsText, type Node } from '../../packages/nodosum/src/index.ts'
import { freePort } from '../../tools/test-support/src/free-ports.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { scratch } from '../support/start-nodes.ts'

const published = join(import.meta.dirname, '../../packages/observability')

/** Returns the published rules with durations in seconds, so that alerts fire and resolve quickly. */
function quickRules(): string {
  return readFileSync(join(published, 'prometheus/nodosum.rules.yml'), 'utf8')
    .replaceAll(/\[\d+[mh]\]/g, '[5s]')
    .replaceAll(/offset \d+m/g, 'offset 1s')
    .replaceAll(/for: \d+[mh]/g, 'for: 1s')
}

/** Returns the published rules with all durations shortened in proportion. */
export function scaledRules(minuteMs: number): string {
  return readFileSync(join(published, 'prometheus/nodosum.rules.yml'), 'utf8').replaceAll(
    /(\[|offset |for: )(\d+)([mh])\b/g,
    (_, before, count, unit) => `${before}${count * minuteMs * (unit === 'h' ? 60 : 1)}ms`,
  )
}

/** Serves the metrics of a node. Returns the address. */
export async function serveMetrics(node: Node): Promise<string> {
  const server = createServer((_request, response) => {
    response.setHeader('content-type', 'text/plain')
    metricsText(node).then(
      (text) => response.end(text),
      (error: Error) => response.writeHead(500).end(error.message),
    )
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => {
    server.closeAllConnections()
    server.close()
  })
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** A query result, with one entry per series. */
export type Result = readonly {
  readonly metric: Readonly<Record<string, string>>
  readonly value: readonly [number, string]
}[]

/** Starts a Prometheus that scrapes these addresses twice a second, and stops it after the test. */
export async function startPrometheus(
  targets: readonly string[],
  rulesText: string = quickRules(),
): Promise<{
  /** @throws the Prometheus error for an invalid query */
  query(text: string): Promise<Result>
}> {
  const directory = scratch()
  const rules = join(directory, 'rules.yml')
  const config = join(directory, 'prometheus.yml')
  writeFileSync(rules, rulesText)
  // JSON is YAML.
  const settings = {
    global: { scrape_interval: '500ms', scrape_timeout: '500ms', evaluation_interval: '500ms' },
    rule_files: [rules],
    scrape_configs: [{ job_name: 'shop', static_configs: [{ targets }] }],
  }
  writeFileSync(config, JSON.stringify(settings))
  const port = await freePort()
  const child = spawn(
    'prometheus',
    [
      `--config.file=${config}`,
      `--storage.tsdb.path=${join(directory, 'data')}`,
      `--web.listen-address=127.0.0.1:${port}`,
    ],
    { stdio: ['ignore', 'ignore', 'pipe'] },
  )
  let log = ''
  child.stderr.on('data', (chunk: Buffer) => {
    log += chunk.toString()
  })
  const ended = once(child, 'exit')
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await ended
  })
  const query = async (text: string): Promise<Result> => {
    const url = `http://127.0.0.1:${port}/api/v1/query?query=${encodeURIComponent(text)}`
    const answer = (await (await fetch(url)).json()) as {
      readonly error?: string
      readonly data?: { readonly result: Result }
    }
    if (answer.data === undefined) throw new Error(`${text}: ${answer.error}`)
    return answer.data.result
  }
  const isReady = async (): Promise<boolean> => {
    if (child.exitCode !== null) throw new Error(`Prometheus has ended: ${log.slice(-2_000)}`)
    return await query('vector(1)').then(
      () => true,
      () => false,
    )
  }
  await vi.waitUntil(isReady, { timeout: patienceMs, interval: 50 })
  return { query }
}
