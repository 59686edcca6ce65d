import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import type { ReadStream } from 'node:tty'
import { expect, test } from 'vitest'
import { developmentOptions } from '../src/dev/development-options.ts'
import { listenToKeys } from '../src/dev/keys.ts'
import { readable } from '../src/dev/log.ts'
import { runExecutable } from './executable.ts'

test('pretty-prints Nodosum log lines and leaves other lines unchanged', () => {
  const line = { level: 'warn', msg: 'member b: failed', node_id: 'a', err: { message: 'why' } }
  expect(readable(JSON.stringify(line))).toContain('warn member b: failed: why')
  for (const other of ['{"level":"info","msg":"of the program"}', '{"level":"', 'text']) {
    expect(readable(other)).toBe(other)
  }
})

test('keys select a copy and run an action on it', () => {
  const stdin = Object.assign(new PassThrough(), { setRawMode: () => undefined })
  const done: unknown[] = []
  const release = listenToKeys(stdin as unknown as ReadStream, {
    count: 12,
    chosen: () => undefined,
    order: (copy, order) => done.push([copy, order]),
    interrupt: () => done.push('interrupt'),
    quit: () => done.push('quit'),
    info: (text) => done.push(text),
  })
  stdin.emit('data', Buffer.from('k1k2p3cq\u0003'))
  release()
  stdin.emit('data', Buffer.from('q'))
  expect(done).toEqual([
    'Select an instance first: press 1 to 12',
    [1, 'kill'],
    [12, 'pause'],
    [3, 'cut'],
    'quit',
    'interrupt',
  ])
})

test('drops and lists production options and variables, and keeps the rest', () => {
  const run = (): void => undefined
  const flush = { title: 'Flush', text: '', run }
  const kill = { title: 'Kill', text: '', run }
  const { options, env, leftOut } = developmentOptions(
    {
      cluster: 'shop',
      tags: { zone: 'a' },
      join: { expect: 5 },
      admin: { host: '0.0.0.0', tokens: { read: 'x'.repeat(32) }, actions: { flush } },
    },
    { NODOSUM_IDENTITY__KEY_FILE: 'shop.key', NODOSUM_LOG_LEVEL: 'info', PORT: '80' },
    { nodeId: 'app-1', directory: '/run', actions: { kill } },
  )
  expect(options).toEqual({
    cluster: 'shop',
    tags: { zone: 'a' },
    nodeId: 'app-1',
    profile: 'development',
    developmentDirectory: '/run',
    admin: { port: 0, actions: { flush, kill } },
  })
  expect(env).toEqual({ NODOSUM_LOG_LEVEL: 'info', PORT: '80' })
  expect(leftOut).toEqual(['join', 'NODOSUM_IDENTITY__KEY_FILE'])
})

test('gives each copy a separate data directory', () => {
  const directoryOf = (given: object, environment: Record<string, string>): unknown => {
    const copy = { nodeId: 'app-1', directory: '/run', actions: {} }
    const { options, env, leftOut } = developmentOptions(given, environment, copy)
    expect({ env, leftOut }).toEqual({ env: {}, leftOut: [] })
    return options.dataDirectory
  }
  const own = join('/run', 'data', 'app-1')
  expect(directoryOf({ dataDirectory: '/var/lib/shop' }, {})).toBe(own)
  expect(directoryOf({}, { NODOSUM_DATA_DIRECTORY: '/var/lib/shop' })).toBe(own)
  expect(directoryOf({}, {})).toBeUndefined()
})

test('--json wraps each line in an object with its source', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-dev-json-'))
  try {
    writeFileSync(join(folder, 'hello.mjs'), "console.log('hello')")
    const argv = ['dev', '--json', '--no-watch', '-n', '1', join(folder, 'hello.mjs')]
    const { stdout } = await runExecutable(argv, { HOST: '127.0.0.1', PORT: '21100' })
    const lines = stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line))
    expect(lines).toContainEqual({ from: 'hello-1', line: 'hello' })
    expect(new Set(lines.map(({ from }) => from))).toEqual(new Set(['nodosum', 'hello-1']))
  } finally {
    rmSync(folder, { recursive: true })
  }
})
