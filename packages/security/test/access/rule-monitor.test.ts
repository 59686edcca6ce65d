import { silentLogger } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { RuleMonitor } from '../../src/access/rule-monitor.ts'
import type { AccessOptions } from '../../src/options/access.ts'

function start(options: AccessOptions, nodeIds: string[] | null = ['web-1']) {
  const scheduler = simulatedScheduler()
  const applications = new Set(['pay'])
  const lines: string[] = []
  const monitor = new RuleMonitor(options, {
    scheduler,
    logger: { ...silentLogger, warn: (_, text) => void lines.push(text) },
    known: () => ({
      ...{ cluster: 'shop', ownUri: 'spiffe://org/nodosum/shop/web-1', nodeIds, applications },
      methodsOf: (id) => new Map(id === 'pay' ? [['refund', { kind: 'request' }]] : []),
    }),
  })
  return { scheduler, applications, lines, status: () => monitor.addProblems([])[0]?.status }
}

it.each([
  [{ application: 'Nodosum.admin' }, 'by case from "nodosum.admin"'],
  [{ application: 'nodosum.admin', methods: ['drain'] }, 'allows nothing'],
  [{ methods: ['refund'], verbs: ['send'] }, 'is a request method'],
  [{ from: ['Web-*'] }, 'by case from the member "web-1"'],
  [{ from: ['spiffe://other/*'] }, 'can never match'],
  [{ from: ['spiffe://org/nodosum/staging/web-1'] }, 'can never match'],
  [{ from: ['spiffe://org/nodosum/shop/web/*'] }, 'can never match'],
] as const)('reports %j at once', (rule, problem) => {
  const { lines, status } = start({ rules: [{ application: 'pay', from: [], ...rule }] })
  expect(status()).toBe('degraded')
  expect(lines).toEqual([expect.stringContaining(problem)])
})

it('accepts callers that may join later', () => {
  const join = ['*', 'ops-*', 'spiffe://org/*', 'spiffe://org/nodosum/shop/ops-1']
  expect(start({ join }).lines).toEqual([])
})

it('reports a role that access.join keeps out', () => {
  const rules = [{ application: 'pay', from: ['spiffe://org/billing'] }]
  expect(start({ rules }, null).status()).toBe('degraded')
  expect(start({ rules, join: ['spiffe://org/*'] }, null).lines).toEqual([])
})

it('reports an unknown application once after a minute, but not one that has stopped', () => {
  const rules = ['pay', 'pya'].map((application) => ({ application, from: [] }))
  const { scheduler, applications, lines, status } = start({ rules })
  expect(status()).toBe('ok')
  applications.clear()
  scheduler.runFor(120_000)
  expect(lines).toEqual(['access.rules[1].application "pya" is not run by any known member'])
  expect(status()).toBe('degraded')
})
