import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { metricsText } from '../../src/index.ts'
import { snapshotOf } from '../snapshots.ts'

const rulesFile = join(import.meta.dirname, '../../prometheus/nodosum.rules.yml')

export const rules: string = readFileSync(rulesFile, 'utf8')
const used = new Set(rules.match(/nodosum_\w+/g)).add('up')
export const alerts: readonly string[] = [...rules.matchAll(/- alert: (\w+)/g)].map(
  ([, name = '']) => name,
)

/** The length of a test, with one scrape per minute. */
export const minutes = 300

/**
 * Overrides of an idle cluster: series values by selector, in promtool notation. `0+60x300` starts at 0 and
 * grows by 60 on each of 300 scrapes.
 */
export type Changes = Readonly<Record<string, string>>

const checkNames = [
  'node',
  'membership',
  'store',
  'dead-letters',
  'quorum',
  'schedules',
  'certificate',
  'messaging',
  'future',
]

interface Series {
  readonly series: string
  readonly values: string
}

/**
 * Three nodes with one application and every metric that the rules use, all constant.
 *
 * @throws if an override matches no series, so that no test outlives its metric
 */
async function cluster(changes: Changes): Promise<Series[]> {
  const checks = checkNames.map((name) => ({ name, status: 'ok', detail: '' }) as const)
  const metrics = () => ({
    ...snapshotOf({ nodes: 3, applications: 1, isBroken: true }),
    health: { checks },
  })
  const text = await metricsText({ id: 'node-1', cluster: 'shop', metrics })
  const values: Changes = {
    nodosum_certificate_start_timestamp_seconds: `-7776000x${minutes}`,
    nodosum_certificate_expiry_timestamp_seconds: `7776000x${minutes}`,
    nodosum_peer_error_budget_burn: `_x${minutes}`,
    nodosum_request_breakers_open: `_x${minutes}`,
    nodosum_connection_breakers_open: `_x${minutes}`,
    ...changes,
  }
  const unused = new Set(Object.keys(values))
  const all = [...text.split('\n'), 'up{} 1'].flatMap((line) => {
    const [, name = '', labels = '', value = ''] = /^(\w+)\{(.*)\} (\S+)$/.exec(line) ?? []
    if (name === '' || !used.has(name)) return []
    return ['a', 'b', 'c'].map((instance) => {
      const own = `namespace="prod",instance="${instance}",${labels}`
      let chosen = `${value}x${minutes}`
      for (const [selector, given] of Object.entries(values)) {
        const [metric, wanted = ''] = selector.split(/[{}]/)
        if (metric !== name || !wanted.split(',').every((label) => own.includes(label))) continue
        unused.delete(selector)
        chosen = given
      }
      return { series: `${name}{${own}}`, values: chosen }
    })
  })
  if (unused.size > 0) throw new Error(`no series of a node is called ${[...unused].join(', ')}`)
  return all
}

/** Removes all other alerts and their recording rules. Evaluating them takes most of the time. */
function rulesFor(among: string): string {
  const selected = rules.replaceAll(/^ {6}- alert: (\w+)\n(?: {8}.*\n)+/gm, (rule, name: string) =>
    new RegExp(`^(${among})$`).test(name) ? rule : '',
  )
  return selected.replaceAll(/^ {6}- record: (\S+)\n(?: {8}.*\n)+/gm, (rule, name: string) =>
    selected.replace(rule, '').includes(name) ? rule : '',
  )
}

/** Checks that exactly these alerts fire at the given minutes, each once. Returns promtool's errors, if any. */
export async function firing(
  changes: Changes,
  expected: readonly { readonly atMinute: number; readonly alerts: readonly string[] }[],
  /** Only these alerts are checked. Default: all. */
  among = '.+',
  /** Series of other targets. */
  others: Changes = {},
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-rules-'))
  try {
    const file = join(folder, 'test.yml')
    const selectedFile = join(folder, 'rules.yml')
    const selected = rulesFor(among)
    writeFileSync(selectedFile, selected)
    const test = {
      rule_files: [selectedFile],
      // Otherwise promtool picks a random order.
      group_eval_order: rules.match(/(?<=- name: )\S+/g),
      evaluation_interval: '1m',
      tests: [
        {
          interval: '1m',
          input_series: [
            ...(await cluster(changes)).filter(({ series }) =>
              selected.includes(series.slice(0, series.indexOf('{'))),
            ),
            ...Object.entries(others).map(([series, values]) => ({ series, values })),
          ],
          promql_expr_test: expected.map((one) => ({
            expr: `count by (alertname) (ALERTS{alertstate="firing",alertname=~"${among}"})`,
            eval_time: `${one.atMinute}m`,
            exp_samples: one.alerts.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
          })),
        },
      ],
    }
    // JSON is YAML.
    writeFileSync(file, JSON.stringify(test))
    const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], {
      encoding: 'utf8',
    })
    return status === 0 ? '' : `${stdout}${stderr}`.trim().slice(0, 2_000)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
