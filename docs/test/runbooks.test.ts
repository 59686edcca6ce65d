/** Injects the fault of each runbook, and checks its commands' documented output before and after the fix. */
import { X509Certificate } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { parseClusterName, parseNodeId } from '@nodosum/kernel'
import { issueNodeCertificate } from '@nodosum/security'
import { PermanentError } from 'nodosum'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { output } from './nodosum-command.ts'
import { RunbookCluster, repeat } from './runbook-cluster.ts'
import { commandsOf, partOf, readPage } from './runbook-pages.ts'
import { handlersMax, stock } from './stock.ts'

const cluster = new RunbookCluster()
beforeAll(() => cluster.start())
afterAll(() => cluster.close())

const tried = new Set<string>()

async function diagnose(...alerts: readonly string[]): Promise<void> {
  for (const alert of alerts) {
    tried.add(alert)
    await expectCommands(partOf(alert, 'Diagnose'))
  }
}

async function verify(...alerts: readonly string[]): Promise<void> {
  for (const alert of alerts) await expectCommands(partOf(alert, 'Verify'))
}

async function expectCommands(text: string): Promise<void> {
  const commands = commandsOf(text)
  expect(commands).not.toEqual([])
  for (const command of commands) await cluster.expectClaims(command)
}

// Runs first, because a circuit breaker opens only when most requests of the last ten seconds failed.
it('handlers do not respond', async () => {
  const alerts = ['NodosumErrorBudgetUsedUp', 'NodosumBreakerOpen']
  await cluster.trouble('silent')
  {
    await using _ = cluster.ask(2 * handlersMax, 700)
    await diagnose('NodosumPendingRequestsHigh', ...alerts)
    await cluster.trouble('none')
    await verify(...alerts)
  }
  await verify('NodosumPendingRequestsHigh')
})

it('an event loop is blocked, so replies are slow', async () => {
  const alerts = ['NodosumEventLoopLag', 'NodosumProcessingSlow']
  await using _ = cluster.ask(1)
  await cluster.trouble('busy')
  await diagnose(...alerts)
  await cluster.trouble('none')
  await verify(...alerts)
})

it('a process leaks memory', async () => {
  await using _ = cluster.ask(1)
  await cluster.trouble('growing')
  await diagnose('NodosumMemoryGrowth')
  await cluster.trouble('none')
  await verify('NodosumMemoryGrowth')
})

it('a node drops some requests', async () => {
  const alerts = ['NodosumPeerErrorBudgetUsedUp', 'NodosumRequestTimeoutsHigh']
  // A budget needs 100 requests in its window of 2 s, and each caller ends at most five per timeout.
  await using _ = cluster.ask(handlersMax, 300)
  await cluster.trouble('unreliable')
  await diagnose(...alerts)
  await cluster.trouble('none')
  await verify(...alerts)
})

it('messages have no handler', async () => {
  const sender = cluster.node('shop-1').application('stock')
  {
    await using _ = repeat(1, () => sender.request('shop-2', 'no method has this form'))
    await sender.send('shop-2', 'nor has any this')
    await diagnose('NodosumDropsHigh')
  }
  await verify('NodosumDropsHigh')
})

it('a program creates unbounded lane names', async () => {
  for (let cart = 1; cart < 20; cart += 1) {
    await cluster.node('shop-1').send(stock.moved, 'tea', { lane: `cart-${cart}` })
  }
  await diagnose('NodosumStreamGrowth')
  await verify('NodosumStreamGrowth')
})

it('nodes have different options', async () => {
  const change = (requestTimeoutMs: number) =>
    cluster.node('shop-3').reconfigure({ layers: { messaging: { requestTimeoutMs } } })
  await change(2_000)
  await diagnose('NodosumConfigurationDiffers')
  await change(5_000)
  await verify('NodosumConfigurationDiffers')
})

it('a certificate is rejected', async () => {
  const { serialNumber } = new X509Certificate(readFileSync('certs/shop-3.crt'))
  await cluster.node('shop-1').reconfigure({ revoked: { serialNumbers: [serialNumber] } })
  // The alert fires long after the exclusion.
  await expect
    .poll(() => cluster.node('shop-1').members())
    .toContainEqual(expect.objectContaining({ nodeId: 'shop-3', state: 'left' }))
  await diagnose('NodosumConnectionFailuresHigh')
  await cluster.node('shop-1').reconfigure({ revoked: {} })
  await verify('NodosumConnectionFailuresHigh')
})

/** Replaces the certificate of `shop-3`. */
async function renew(daysLeft: number): Promise<void> {
  const [certificatePem = '', keyPem = ''] = ['crt', 'key'].map((end) =>
    readFileSync(`certs/ca.${end}`, 'utf8'),
  )
  const days = 90
  const issued = await issueNodeCertificate({
    authority: { certificatePem, keyPem },
    trustDomain: 'internal',
    cluster: parseClusterName('shop'),
    of: { node: parseNodeId('shop-3') },
    days,
    wallMs: Date.now() - (days - daysLeft) * 86_400_000,
  })
  writeFileSync('certs/shop-3.key', issued.keyPem)
  writeFileSync('certs/shop-3.crt', issued.certificatePem)
}

it('a certificate expires soon', async () => {
  const alerts = ['NodosumCertificateExpiring', 'NodosumCertificateRenewalLate']
  await renew(2)
  await diagnose(...alerts)
  await renew(90)
  await verify(...alerts)
})

it('the cluster is partitioned', async () => {
  const discovery = { seeds: ['127.0.0.1:9'] }
  const lone = await cluster.startNode('shop-4', { discovery, join: { alone: true } })
  await diagnose('NodosumClusterSizeDivergence')
  await lone.close()
  await cluster.startNode('shop-4')
  await verify('NodosumClusterSizeDivergence')
})

it('a job is dead-lettered', async () => {
  const alerts = [
    'NodosumDeadLetters',
    'NodosumStoreFilling',
    'NodosumHealthCheckWarning',
    'NodosumHealthCheckFailing',
  ]
  const mail = cluster.node('shop-1').application('mail')
  mail.onMessage(() => Promise.reject(new PermanentError('no such mailbox')))
  await mail.send('shop-1', 'welcome', { guarantee: 'at-least-once' })
  await diagnose(...alerts)
  await cluster.node('shop-1').deadLetters.purge({ application: 'mail' })
  await verify(...alerts)
})

it('the cause is unknown', async () => {
  await using _ = cluster.ask(1)
  const page = readPage('troubleshooting.md')
  await expectCommands(page.split('## Inspecting a cluster')[1] ?? '')
})

/** Returns how many connections of a node have ended for a cause, as the runbook's command prints it. */
async function endedBy(cause: string, nodeId: string): Promise<number> {
  const [command] = commandsOf(partOf('NodosumConnectionChurn', 'Diagnose'))
  const { text } = await output(command?.words ?? '')
  return Number(new RegExp(`^${nodeId} +${cause} +(\\d+)$`, 'm').exec(text)?.[1] ?? 0)
}

async function expectChurn(cause: string, nodeId: string): Promise<void> {
  expect(partOf('NodosumConnectionChurn', 'Diagnose')).toContain(cause)
  const before = await endedBy(cause, nodeId)
  await expect.poll(() => endedBy(cause, nodeId)).toBeGreaterThan(before + 3)
}

it('connections are reset again and again', async () => {
  const cause = 'ERR_NODOSUM_CONNECTION_LOST'
  const failures: unknown[] = []
  const caller = cluster.node('shop-1')
  await using _ = repeat(1, () =>
    caller
      .request(stock.count, 'tea', { to: 'shop-2', timeoutMs: patienceMs })
      .catch((error: unknown) => failures.push(error)),
  )
  await cluster.trouble('resetting')
  await expectChurn(cause, 'shop-1')
  await expectChurn(cause, 'shop-2')
  await diagnose('NodosumConnectionChurn')
  await cluster.trouble('none')
  await verify('NodosumConnectionChurn')
  const lasting = /^shop-1 +shop-2 +h2 +active +([3-9]|\d\d) s /m
  await expect.poll(async () => (await output('connections')).text).toMatch(lasting)
  // The runbook says that calls are not lost.
  expect(failures).toEqual([])
})

it('a limit closes connections again and again', async () => {
  const peers = ['shop-1', 'shop-3']
  for (const peer of peers)
    cluster
      .node(peer)
      .application('echo')
      .onRequest(() => null)
  const callPeers = async (): Promise<void> => {
    for (const peer of peers) await cluster.node('shop-4').application('echo').request(peer, null)
  }
  await cluster.startNode('shop-4', { layers: { pool: { connectionsMax: 1 } } })
  {
    await using _ = repeat(1, callPeers)
    await expectChurn('connectionsMax', 'shop-4')
  }
  await cluster.startNode('shop-4')
  await callPeers()
  await verify('NodosumConnectionChurn')
  const { text } = await output('connections --node shop-4')
  expect(text).toMatch(/^shop-4 +shop-1 /m)
  expect(text).not.toContain('connectionsMax')
})

it('a process is killed with unconfirmed messages', async () => {
  const alerts = [
    'NodosumMessagesLost',
    'NodosumMembersFailing',
    'NodosumTargetDown',
    'NodosumAllTargetsDown',
  ]
  await cluster.trouble('silent')
  for (let count = 0; count < 2 * handlersMax; count += 1) {
    await cluster.node('shop-1').send(stock.moved, 'tea')
  }
  await cluster.kill()
  await diagnose(...alerts)
  await cluster.startNode('shop-2')
  await verify(...alerts)
})

it('every runbook is covered', () => {
  const alerts = readPage('runbooks.md').match(/(?<=^## )\w+$/gm) ?? []
  expect([...tried].toSorted()).toEqual(alerts.toSorted())
})
