import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { resolveAccess } from '../src/admin-access.ts'
import { runExecutable } from './executable.ts'
import { nodosum } from './in-process.ts'

const secret = 'ncs1_hunterVw9TbR4nLc8YhJ3sDf6GpA1eUo5XiN0tWyBkq'
const url = 'postgres://shop:hunter2@127.0.0.1/shop'

it.each([
  ['a command', [secret]],
  ['an unknown flag', ['members', `--database=${url}`]],
  ['a number', ['jobs', 'list', '--limit', url]],
  ['the file of a token', ['members', '--token-file', 'hunter2b4e8d1c7a9f3e5']],
  ['the file of a key', ['members', '--key-file', secret]],
  ['a program', ['config', 'validate', url]],
  ['an audit log', ['audit', 'verify', secret]],
  ['a job', ['jobs', 'show', secret]],
])('a secret in place of %s is not printed', async (place, argv) => {
  const server = createServer((request, response) => {
    response.writeHead(404, { 'content-type': 'application/problem+json' })
    response.end(JSON.stringify({ code: 'ERR_NODOSUM_NO_TARGET', detail: `No ${request.url}` }))
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const NODOSUM_URL = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const run = place === 'a program' ? runExecutable : nodosum
  const { code, stdout, stderr } = await run(argv, { NODOSUM_URL })
  expect(code).not.toBe(0)
  expect(stdout + stderr).toContain('[redacted]')
  expect(stdout + stderr).not.toContain('hunter')
})

it.each([secret, url])('%s is not taken for a host name', async (text) => {
  await expect(resolveAccess({ url: text }, {})).rejects.toThrow('is not a valid URL')
})
