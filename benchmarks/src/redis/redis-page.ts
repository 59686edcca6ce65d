/** Renders the results beside Redis. */
import type { CaseResult } from '../statistics.ts'
import { markdownTable } from '../table.ts'

const titles: Readonly<Record<string, string>> = {
  'nodosum-publish-bytes': '**plain publish, Nodosum**',
  'redis-tls-publish-bytes': 'plain publish, Redis',
  'nodosum-publish': '**publish of an object, Nodosum**',
  'redis-tls-publish': 'publish of an object, Redis',
  'nodosum-socket-io': '**Socket.IO event, Nodosum**',
  'redis-tls-socket-io': 'Socket.IO event, Redis',
  'nodosum-rate-limit': '**rate-limit increment, Nodosum**',
  'redis-tls-rate-limit': 'rate-limit increment, Redis',
}

export function redisTable(cases: readonly CaseResult[]): string {
  const rows = Object.entries(titles).flatMap(([name, title]) =>
    cases.filter((one) => one.case === name).map((result) => [title, ...cellsOf(result)]),
  )
  const residentMiB = cases.find((one) => one.case === 'nodosum-subscriptions')?.meta.residentMiB
  return [
    markdownTable(
      ['', 'per second', 'range', 'CPU each, µs: three servers', 'Redis', 'clients'],
      rows,
    ),
    ...(residentMiB === undefined
      ? []
      : [`100,000 subscriptions add ${Math.round(residentMiB)} MiB of resident memory.`]),
  ].join('\n\n')
}

function cellsOf({ min, median, max, meta }: CaseResult): string[] {
  const format = (value: number): string => Math.round(value).toLocaleString('en')
  const { server1CpuUs = 0, server2CpuUs = 0, server3CpuUs = 0, redisCpuUs, clientsCpuUs } = meta
  const cpuUs = [server1CpuUs + server2CpuUs + server3CpuUs, redisCpuUs, clientsCpuUs]
  return [
    format(median),
    `${format(min)} to ${format(max)}`,
    ...cpuUs.map((us) => us?.toFixed(1) ?? ''),
  ]
}
