import type { VerdictProblem } from '@nodosum/admin'
import { formatJson, joinLines, paint, table } from '../output.ts'
import { withOutsiders } from '../partial-answer.ts'
import { type CheckResult, type Level, levels } from './rules.ts'

/** Status levels, least severe first. `unknown` ranks below `warning` and `critical`. */
const order: readonly Level[] = ['ok', 'unknown', 'warning', 'critical']

export function worstOf(results: readonly CheckResult[]): Level {
  const worst = Math.max(...results.map(({ level }) => order.indexOf(level)))
  return order[worst] ?? 'unknown'
}

/** The problems behind the results, as data and as text. */
export interface ProblemList {
  readonly problems: readonly VerdictProblem[]
  readonly lines: readonly string[]
}

/** The same output formats as `nats server check`. */
export const formats = {
  /** One line with the state, the reasons and performance data. Unless it is OK, the problems follow as long output. */
  nagios(results: readonly CheckResult[], list?: ProblemList): string {
    const worst = worstOf(results)
    const shown = worst === 'ok' ? results : results.filter(({ level }) => level !== 'ok')
    const text = shown.map((result) => oneLine(textOf(result, results, list))).join('; ')
    const values = results.flatMap(({ figure }) => figure ?? [])
    const data = values.map(
      ({ name, value, warning, critical }) =>
        `${name}=${value};${warning ?? ''};${critical ?? ''};0`,
    )
    const tail = data.length === 0 ? '' : ` | ${data.join(' ')}`
    const lines = worst === 'ok' ? [] : (list?.lines ?? [])
    return joinLines([`NODOSUM ${worst.toUpperCase()}: ${text}${tail}`, ...lines.map(oneLine)])
  },

  json(results: readonly CheckResult[], list?: ProblemList): string {
    return formatJson(
      withOutsiders({ level: worstOf(results), checks: results, problems: list?.problems }),
    )
  },

  /** Metrics for the textfile collector of the Prometheus node exporter. */
  prometheus(results: readonly CheckResult[]): string {
    const values = results.flatMap(({ figure }) => figure ?? [])
    return joinLines([
      '# HELP nodosum_check_status 0: OK, 1: warning, 2: critical, 3: unknown.',
      '# TYPE nodosum_check_status gauge',
      ...results.map(
        ({ name, level }) => `nodosum_check_status{check="${name}"} ${levels.indexOf(level)}`,
      ),
      ...values.flatMap(({ name, value }) => [
        `# TYPE nodosum_check_${name} gauge`,
        `nodosum_check_${name} ${value}`,
      ]),
    ])
  },

  text(results: readonly CheckResult[], list?: ProblemList): string {
    const rows = results.map((one) => [
      one.name,
      paint(colours[one.level], one.level),
      textOf(one, results, list),
    ])
    const lines = list?.lines.length ? ['', ...list.lines] : []
    return joinLines([table(['CHECK', 'STATE', 'DETAIL'], rows), ...lines])
  },
} as const

export type Format = keyof typeof formats

const colours = { ok: 'green', warning: 'yellow', critical: 'red', unknown: 'yellow' } as const

function textOf(
  { name, level, text, summary = text }: CheckResult,
  all: readonly CheckResult[],
  list: ProblemList | undefined,
): string {
  // Most certificates renew themselves, so their expiry would read as a warning. `check certificates` shows it.
  if (name === 'certificates' && level === 'ok' && all.length > 1)
    return 'all certificates are valid'
  return list?.lines.length ? summary : text
}

/** Removes pipes and line breaks, which end the status text in Nagios. */
function oneLine(text: string): string {
  return text.replaceAll(/[|\r\n]+/g, ' ')
}
