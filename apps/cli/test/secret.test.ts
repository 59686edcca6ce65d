import { gunzipSync } from 'node:zlib'
import { createNode } from 'nodosum'
import { expect, onTestFinished, test } from 'vitest'
import { nodosum } from './in-process.ts'

test('a generated secret starts a node, and the tools show only its id', async () => {
  const generated = await nodosum(['secret', 'generate', '--json'])
  const { secret, id } = JSON.parse(generated.stdout) as { secret: string; id: string }
  const token = 'the-token-of-the-operator-in-this-test'
  const env = {
    NODOSUM_CLUSTER: 'shop',
    NODOSUM_SECRET: secret,
    NODOSUM_JOIN__ALONE: 'true',
    NODOSUM_ADMIN__TOKENS__OPERATE: token,
  }
  const node = await createNode(
    { listen: { host: '127.0.0.1', port: 0 }, admin: { port: 0 } },
    { env },
  )
  onTestFinished(() => node.close())
  const url = node.adminUrl ?? ''
  for (const argv of [
    ['keys', 'list', '--url', url],
    ['config', 'show'],
  ]) {
    const { code, stdout, stderr } = await nodosum(argv, env)
    expect({ code, stderr }).toMatchObject({ code: 0 })
    expect(stdout).toContain(id)
    expect(stdout + stderr).not.toContain(secret.slice(5))
  }
  const headers = { Authorization: `Bearer ${token}` }
  const bundle = await fetch(new URL('/debug/bundle', url), { headers })
  const content = gunzipSync(await bundle.arrayBuffer()).toString()
  expect(content).toContain('a secret')
  expect(content).not.toContain(secret.slice(5))
})
