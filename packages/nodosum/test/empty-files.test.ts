// @module-tag ci
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@nodosum/kernel'
import { expect, it, onTestFinished, vi } from 'vitest'
import { certificateFor, cluster, scratch } from '../../../tests/support/start-nodes.ts'
import { nodeConfig } from '../src/config/node-config.ts'
import { nodeOptions } from '../src/config/node-schema.ts'
import { explainConfiguration, validateConfiguration } from '../src/diagnosis.ts'
import { createNode, generateGossipKey, generateSecret, type NodeOptions } from '../src/index.ts'

const blanks = ['', ' \t\n', '\uFEFF', '\r\n', Buffer.from('\uFEFF\r\n', 'utf16le')]
const rules = [{ application: 'pay', from: [] }]
const alone = { cluster, listen: { host: '127.0.0.1', port: 0 }, join: { alone: true } }

function saved(content: string | Buffer): string {
  const file = join(scratch(), 'file')
  writeFileSync(file, content)
  return file
}

const variableOf = (path: string): string =>
  `NODOSUM_${path
    .replace(/([a-z0-9])([A-Z])/g, '$1_$2')
    .replaceAll('.', '__')
    .toUpperCase()}_FILE`

async function guarded() {
  const pem = await certificateFor('a', scratch())
  const fileOf = (name: string): string => saved(Reflect.get(pem, name))
  return {
    ...alone,
    identity: {
      certificateFile: fileOf('certificate'),
      keyFile: fileOf('key'),
      caFile: fileOf('ca'),
    },
    gossipKeys: [generateGossipKey()],
    access: { rules, join: ['a'] },
    revoked: { nodeIds: ['b'], serialNumbers: ['0xab'], uris: ['spiffe://example.org/b'] },
    middleware: [vi.fn()],
    outgoingMiddleware: [vi.fn()],
    admin: { port: 0, hosts: ['admin.test'], tokens: { read: 'r'.repeat(32) } },
    audit: { file: join(scratch(), 'audit.log') },
    logger: silentLogger,
  } satisfies NodeOptions
}

/** An empty file for any other option is refused. */
const outcomes = {
  'admin.host': 'ignored',
  applications: 'ignored',
  'layers.messaging.idempotencyCallerNames': 'ignored',
  middleware: 'ignored',
  outgoingMiddleware: 'ignored',
  'revoked.crl': 'ignored',
  'revoked.nodeIds': 'ignored',
  'revoked.serialNumbers': 'ignored',
  'revoked.uris': 'ignored',
  subscribers: 'ignored',
  'admin.clients.jobs': 'applied',
  'admin.clients.operate': 'applied',
  'admin.clients.payloads': 'applied',
  'admin.clients.read': 'applied',
  'admin.hosts': 'applied',
  dataDirectory: 'applied',
  developmentDirectory: 'applied',
  'discovery.seeds': 'applied',
}

it('an empty file in any variable is refused or reported, and overrides no protection', async () => {
  const [options, file] = [await guarded(), saved('')]
  const unchanged = JSON.stringify(nodeConfig(options, {}))
  const found: Record<string, string> = {}
  const paths = nodeOptions.reference().map(({ path }) => path)
  // The layers' many limits are independent, so one validation covers them.
  const limits = paths.filter((path) => /^layers\.(?!quic)\w+\./.test(path))
  const all = Object.fromEntries(limits.map((path) => [variableOf(path), file]))
  const refusals = explainConfiguration(options, all).problems.join()
  for (const path of paths.filter((one) => !refusals.includes(variableOf(one)))) {
    const env = { [variableOf(path)]: file }
    const { problems, warnings } = await validateConfiguration(options, env)
    if (problems.length > 0) continue
    expect(warnings.join()).toContain(`${variableOf(path)}: the file ${file} is empty`)
    found[path] = JSON.stringify(nodeConfig(options, env)) === unchanged ? 'ignored' : 'applied'
  }
  expect(found).toEqual(outcomes)
})

it.each(blanks)('the content %j counts as empty', (blank) => {
  const [options, file] = [{ ...alone, secret: generateSecret(), access: { rules } }, saved(blank)]
  const env = { NODOSUM_ACCESS__RULES_FILE: file }
  for (const access of [{ rules }, undefined])
    expect(() => nodeConfig({ ...options, access }, env)).toThrow(`the file ${file} is empty`)
  expect(() => nodeConfig(options, { NODOSUM_ADMIN__HOST_FILE: file })).toThrow('is empty')
})

it('an explicit empty list removes the rules', async () => {
  const env = { NODOSUM_ACCESS__RULES_FILE: saved('[]') }
  expect(nodeConfig(await guarded(), env).access?.rules).toEqual([])
})

it('an empty secret, audit key or CRL is refused', async () => {
  const [options, file] = [await guarded(), saved('\uFEFF\r\n')]
  for (const [given, name, words] of [
    [{ ...alone, secret: generateSecret() }, 'NODOSUM_SECRET_FILE', 'secret'],
    [options, 'NODOSUM_AUDIT__KEY_FILE', 'audit.keyFile'],
    [options, 'NODOSUM_REVOKED__CRL', 'revoked.crl'],
  ] as const)
    await expect(createNode(given, { env: { [name]: file } })).rejects.toThrow(words)
})

it('a revocation file that is emptied stays in effect and watched', async () => {
  const [options, file] = [await guarded(), saved('{}')]
  const node = await createNode(options, { env: { NODOSUM_REVOKED_FILE: file } })
  onTestFinished(() => node.close())
  const health = () => node.health().checks.find(({ name }) => name === 'certificate')?.detail
  writeFileSync(file, '{ "nodeIds": ["a"] }')
  await expect.poll(health).toContain('a is revoked')
  writeFileSync(file, '\r\n')
  await expect.poll(health).toContain('stay in effect')
  await node.reconfigure({ revoked: { nodeIds: ['c'] } })
  expect(health()).toContain('a is revoked')
  writeFileSync(file, '{}')
  await expect.poll(health).not.toContain('a is revoked')
})

it('a CA file that is emptied while watched is not loaded', async () => {
  const [options, warn] = [await guarded(), vi.fn()]
  const logger = { ...silentLogger, warn, error: warn, child: () => logger }
  const node = await createNode({ ...options, logger })
  onTestFinished(() => node.close())
  writeFileSync(options.identity.caFile, '')
  await expect.poll(() => JSON.stringify(warn.mock.calls)).toContain('certificate.not_reloaded')
})
