// @module-tag release
import { writeFileSync } from 'node:fs'
import { createNode, fromCommand, fromEnvironment, fromFile, generateSecret } from 'nodosum'
import { explainConfiguration } from 'nodosum/diagnosis'
import { beforeEach, expect, it } from 'vitest'
import { nodeOptions } from '../../../packages/nodosum/src/config/node-schema.ts'
import { scratch } from '../../support/start-nodes.ts'
import { Outputs, printAll } from './outputs.ts'

const random = 'q7ZxK2mVw9TbR4nLc8YhJ3sDf6GpA1eUo5XiN0tWyBk'
const hex = Buffer.from(random, 'base64').toString('hex')
const label = 'PRIVATE KEY-----'
const pem = `-----BEGIN ${label}\nMC4CAQAwBQYDK2VwBCIE${random.replace('R', '/R')}\n-----END ${label}\n`

/** A name, the value, and a part of it that must not appear. */
const secrets = [
  ['a generated secret', `ncs1_${random}`, random.slice(0, 8)],
  ['base64', `${random.replace('R', '/').replace('G', '+')}=`, random.slice(0, 8)],
  ['hexadecimal', hex, hex.slice(0, 12)],
  ['a database URL', 'postgres://shop:hunter/2@x@127.0.0.1/shop', 'hunter'],
  ['a connection string', 'host=127.0.0.1 password=hunter2', 'hunter'],
  ['a private key', pem, pem.slice(52, 64)],
] as const

const base = {
  ...{ cluster: 'test', secret: generateSecret(), join: { alone: true } },
  listen: { host: '127.0.0.1', port: 0 },
}

/** A node would resolve or contact these, so they are only validated. */
const isAddress = (path: string): boolean =>
  /^(listen|advertise|discovery(?!\.file)|admin\.host$)/.test(path)

// Some values are valid relative paths.
beforeEach(() => {
  const before = process.cwd()
  process.chdir(scratch())
  return () => process.chdir(before)
})

/** Returns the error, the health and the log lines of a start. */
async function outputOf(options: object, env: Record<string, string> = {}): Promise<string> {
  const outputs = new Outputs()
  const starting = createNode({ ...base, logger: outputs.logger, ...options }, { env })
  const error = await starting.then(() => null, printAll)
  const health = starting.health()
  if (error === null) await (await starting).close()
  return [error, printAll(health), outputs.textOf()].join('\n')
}

it.each(secrets)(
  '%s is not quoted, whichever option or variable holds it',
  async (_, secret, part) => {
    const variables: Record<string, string> = {}
    const files: Record<string, string> = {}
    const quoting: string[] = []
    const check = (where: string, text: string): void => {
      const at = text.indexOf(part)
      if (at >= 0) quoting.push(`${where}: ${text.slice(Math.max(0, at - 100), at + 20)}`)
    }
    // The options that take no text all fail in one place, so one of each type is enough.
    const all = nodeOptions
      .reference()
      .filter(
        ({ type }, at, rows) =>
          type.includes('string') || rows.findIndex((row) => row.type === type) === at,
      )
    expect(all.length).toBeGreaterThan(50)
    for (const { path, type } of all) {
      const value: unknown = type.startsWith('array') ? [secret] : secret
      const given = path.split('.').reduceRight((inner, key) => ({ [key]: inner }), value) as {
        admin?: object
      }
      const options = path.startsWith('admin.') ? { admin: { port: 0, ...given.admin } } : given
      const variable = `NODOSUM_${path.replace(/[A-Z]/g, '_$&').replaceAll('.', '__').toUpperCase()}`
      variables[variable] = secret
      files[`${variable}_FILE`] = secret
      check(path, printAll(explainConfiguration({ ...base, ...options }, {})))
      // A valid name is public, and the names of voters are logged as peer_id.
      if (!isAddress(path) && path !== 'voters') check(path, await outputOf(options))
    }
    for (const env of [variables, files])
      check('variables', printAll(explainConfiguration(base, env)))
    const identity = { certificateFile: secret, keyFile: secret, caFile: secret }
    writeFileSync('secret', secret)
    for (const options of [
      ...[fromFile(secret), fromEnvironment(secret), fromCommand([secret])].map((one) => ({
        secret: one,
      })),
      { identity, authenticateWith: 'identity' },
      { audit: { file: 'audit', keyFile: secret } },
      { revoked: { file: 'secret' } },
      { dataDirectory: `secret/${secret}` },
      { discovery: () => Promise.reject(new Error(`cannot use ${secret}`)) },
      { [secret]: true },
    ])
      check(Object.keys(options).join(), await outputOf(options))
    expect(quoting).toEqual([])
  },
  180_000,
)

it('a short token in place of its file is hidden, but a path and the errno are shown', async () => {
  const token = hex.slice(0, 32)
  for (const text of [
    await outputOf({}, { NODOSUM_ADMIN__TOKENS__READ_FILE: token }),
    await outputOf({ secret: fromFile(token) }),
  ]) {
    expect(text).toContain('ENOENT')
    expect(text).not.toContain(token)
  }
  expect(await outputOf({ secret: fromFile('run/shop-1') })).toContain("open 'run/shop-1'")
})
