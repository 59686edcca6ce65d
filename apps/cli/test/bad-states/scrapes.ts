import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { metricsText, type Node } from 'nodosum'
import { scratch } from '../../../../tests/support/start-nodes.ts'

const rulesFile = join(
  import.meta.dirname,
  '../../../../packages/observability/prometheus/nodosum.rules.yml',
)
const used = new Set(readFileSync(rulesFile, 'utf8').match(/nodosum_\w+/g))

/** The last scrape is repeated for this long, as if nothing changed, so that pending alerts can fire. */
const heldMinutes = 15

/** The series that Prometheus would have after scraping a cluster once a minute. */
export class Scrapes {
  readonly #minutes: Map<string, string>[] = []
  readonly #targets = new Set<string>()

  async add(nodes: readonly Node[]): Promise<void> {
    const values = new Map([...this.#targets].map((target) => [`up{${target}}`, '0']))
    for (const node of nodes) {
      const target = `job="nodes",instance="${node.id}"`
      this.#targets.add(target)
      values.set(`up{${target}}`, '1')
      const text = await metricsText(node)
      for (const [, name = '', labels, value = ''] of text.matchAll(/^(\w+)\{(.*)\} (\S+)$/gm)) {
        if (used.has(name)) values.set(`${name}{${target},${labels}}`, value)
      }
    }
    this.#minutes.push(values)
  }

  /** @param alert the labels of an alert that must fire; null if none may */
  toRuleTest(name: string, alert: string | null): object {
    const names = new Set(this.#minutes.flatMap((minute) => [...minute.keys()]))
    const input = [...names].map((series) => {
      const values = this.#minutes.map((minute) => minute.get(series) ?? 'stale').join(' ')
      return { series, values: values.endsWith('stale') ? values : `${values}+0x${heldMinutes}` }
    })
    const fired = `max_over_time(ALERTS{alertstate="firing",${alert ?? ''}}[1h])`
    const expr = alert === null ? fired : `absent(${fired})`
    const time = `${this.#minutes.length - 1 + heldMinutes}m`
    return {
      name,
      interval: '1m',
      input_series: input,
      promql_expr_test: [{ expr: `${expr} # ${name}`, eval_time: time, exp_samples: [] }],
    }
  }
}

/** Runs the shipped rules. Returns promtool's errors, if any. */
export function runRuleTests(tests: readonly object[]): string {
  const file = join(scratch(), 'tests.yml')
  writeFileSync(file, JSON.stringify({ rule_files: [rulesFile], evaluation_interval: '1m', tests }))
  const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], {
    encoding: 'utf8',
  })
  return status === 0 ? '' : `exit code ${status}: ${stdout}${stderr}`
}
