/** Follows docs/production/recovery.md after a total loss, and after a theft. */
import { execSync } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNode, type Node } from 'nodosum'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { freePorts } from '../../tools/test-support/src/free-ports.ts'
import { issueKeys, output } from './nodosum-command.ts'
import { readPage } from './runbook-pages.ts'
import { optionsOf, stock, tokens } from './stock.ts'

const startedIn = process.cwd()
const folder = mkdtempSync(join(tmpdir(), 'nodosum-recovery-'))
const page = readPage('production/recovery.md')
const nodes: Node[] = []

beforeAll(() => {
  process.chdir(folder)
  vi.stubEnv('NODOSUM_TOKEN', tokens.payloads)
})
afterAll(async () => {
  await Promise.all(nodes.map((node) => node.close()))
  process.chdir(startedIn)
  vi.unstubAllEnvs()
  rmSync(folder, { recursive: true, force: true })
})

/** Returns the command blocks in a section. */
function blocksOf(section: string): readonly string[] {
  const text = page.split(`## ${section}\n`)[1]?.split('\n## ')[0] ?? ''
  return [...text.matchAll(/^```sh\n([\s\S]*?)\n```$/gm)].map(([, block = '']) => block)
}

/** Runs the commands of a block, and returns what `nodosum` prints. */
async function follow(block = 'false'): Promise<string> {
  let printed = ''
  for (const line of block.split('\n')) {
    const [, words] = /^npx nodosum (.*)/.exec(line) ?? []
    if (words === undefined) {
      execSync(line)
      continue
    }
    const { isDone, text } = await output(words)
    expect({ words, isDone }, text).toEqual({ words, isDone: true })
    printed += text
  }
  return printed
}

/** Starts two nodes that are each other's seeds. */
async function startCluster(moved?: (sku: string) => void): Promise<Node> {
  const ports = await freePorts(2)
  const start = async (nodeId: string): Promise<Node> => {
    const node = await createNode({
      ...optionsOf(nodeId, ports),
      dataDirectory: `data/${nodeId}`,
      join: { expect: 2 },
      logLevel: 'error',
      applications: moved === undefined ? [] : [stock.implement({ count: () => 0, moved })],
    })
    nodes.push(node)
    return node
  }
  const [first] = await Promise.all([start('shop-1'), start('shop-2')])
  vi.stubEnv('NODOSUM_URL', first.adminUrl ?? '')
  return first
}

it('a cluster restored after total data loss delivers the messages in its backup', async () => {
  await issueKeys()
  const sender = await startCluster()
  for (const sku of ['tea', 'milk']) {
    await sender.send(stock.moved, sku, { guarantee: 'at-least-once' })
  }
  const [backUp] = blocksOf('Backups')
  await follow(backUp)
  await Promise.all(nodes.splice(0).map((node) => node.close()))
  for (const lost of ['certs', 'data']) rmSync(lost, { recursive: true })
  expect(readdirSync('.')).toEqual(['shop-1.messages.db'])

  const [restore, look] = blocksOf('Restoring a cluster')
  await issueKeys()
  await follow(restore)
  const moved: string[] = []
  await startCluster((sku) => void moved.push(sku))
  await expect.poll(() => moved.toSorted()).toEqual(['milk', 'tea'])
  await expect.poll(() => follow(look)).toMatch(/^NODOSUM OK: 2 members.*\nNo dead letters\.\n$/)
})

it('after the steps for stolen keys, the thief can do nothing and no message is lost', async () => {
  await Promise.all(nodes.splice(0).map((node) => node.close()))
  process.chdir(mkdtempSync(join(folder, 'theft-')))
  await issueKeys()
  writeFileSync('revoked.json', '{}')
  const ports = await freePorts(3)
  const moved: string[] = []
  const common = { join: { expect: 3 }, logLevel: 'silent' } as const
  const applications = () => [
    stock.implement({ count: () => 0, moved: (sku) => void moved.push(sku) }),
  ]
  const start = (nodeId: string) =>
    createNode({
      ...optionsOf(nodeId, ports),
      ...common,
      applications: applications(),
      revoked: { file: 'revoked.json' },
    })
  // The rule makes the thief's node ignore its removal.
  const access = {
    rules: [{ application: 'nodosum.cluster', methods: ['removeMember'], from: ['shop-3'] }],
  }
  const stolen = { ...optionsOf('shop-3', ports), ...common, access }
  const [one, two, thief] = await Promise.all([
    start('shop-1'),
    start('shop-2'),
    createNode(stolen),
  ])
  nodes.push(one, two, thief)
  vi.stubEnv('NODOSUM_TOKEN', tokens.operate)
  const call = () => thief.request(stock.count, 'tea', { to: 'shop-2', timeoutMs: 1_000 })
  await expect.poll(call).toBe(0)
  const sent: string[] = []
  let isOver = false
  const sending = (async () => {
    while (!isOver) {
      await one.send(stock.moved, `${sent.length}`, { to: 'shop-2', confirm: 'handled' })
      sent.push(`${sent.length}`)
    }
  })()

  const [revoke, list, rotate] = blocksOf('Stolen keys')
  await follow(revoke)
  for (const { adminUrl } of [two, one]) {
    vi.stubEnv('NODOSUM_URL', adminUrl ?? '')
    await expect.poll(() => follow(list)).toMatch(/shop-3 +left/)
  }
  thief.removeMember('shop-1')
  expect(await follow(rotate)).toContain('NODOSUM OK: 2 members')

  const [kept, ...others] = two.gossipKeys.list()
  expect(others).toEqual([])
  expect(thief.gossipKeys.list().map(({ id }) => id)).not.toContain(kept?.id)
  await expect(call()).rejects.toThrow()
  await thief.close()
  await expect(createNode({ ...stolen, join: { timeoutMs: 1_500 } })).rejects.toMatchObject({
    code: 'ERR_NODOSUM_JOIN_TIMEOUT',
  })
  isOver = true
  await sending
  expect(sent.length).toBeGreaterThan(10)
  expect(moved).toEqual(sent)
})
