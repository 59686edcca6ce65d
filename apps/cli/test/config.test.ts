// @module-tag ci
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { runExecutable } from './executable.ts'
import { nodosum } from './in-process.ts'

const shop = join(import.meta.dirname, 'programs/shop.ts')
const folder = mkdtempSync(join(tmpdir(), 'nodosum-config-'))
afterAll(() => rmSync(folder, { recursive: true }))

test("shows a program's options and their sources without starting a node", async () => {
  const env = { NODOSUM_LISTEN__PORT: '7000' }
  const { code, stdout, stderr } = await runExecutable(['config', 'show', shop], env)
  expect(code).toBe(0)
  expect(stdout).toMatch(/^profile +medium +options$/m)
  expect(stdout).toMatch(/^listen\.port +7000 +NODOSUM_LISTEN__PORT$/m)
  expect(stdout).toMatch(/^join\.timeoutMs +60000 +profile medium$/m)
  expect(stdout).toMatch(/^identity\.certificateFile +shop\.crt +options$/m)
  expect(stdout).toMatch(/^gossipKeys +\["[0-9a-f]{8}"\] +options$/m)
  expect(stdout).not.toMatch(/default|ngk1_|private key|token/)
  expect(stderr).toBe('the shop opens\n')
})

test('also runs a command that starts the program', async () => {
  const manifest = { scripts: { start: `"${process.execPath}" "${shop}"` } }
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest))
  const argv = ['config', 'show', '--all', '--json', '--', 'npm', '--prefix', folder, 'start']
  // Run npm itself on this Node.js version too.
  const env = { PATH: dirname(process.execPath) + delimiter + process.env.PATH }
  const { stdout } = await runExecutable(argv, env)
  const options = JSON.parse(stdout) as object[]
  expect(options).toContainEqual({ path: 'join.expect', value: 3, from: 'options', name: null })
  const usual = { path: 'transport', value: 'auto', from: 'default', name: null }
  expect(options).toContainEqual(usual)
})

test.each([
  ['none', 'exited without calling createNode()'],
  ['broken', 'failed (1) before calling createNode()'],
  ['idle', 'did not call createNode() within 1 s'],
])('explains why no options were found: %s', async (how, why) => {
  const argv = ['config', 'show', '--wait', how === 'idle' ? '1' : '30', '--', shop, how]
  const { code, stdout, stderr } = await runExecutable(argv)
  expect({ code, stdout }).toEqual({ code: 78, stdout: '' })
  expect(stderr).toContain(why)
  expect(stderr.includes('no money in the till')).toBe(how === 'broken')
})

test('reports all errors in a file and the environment at once', async () => {
  const file = join(folder, 'options.json')
  writeFileSync(file, JSON.stringify({ cluster: 'a shop', profile: 'development', tag: {} }))
  const argv = ['config', 'validate', '--file', file]
  const env = { NODOSUM_LISTEN__PORT: 'many' }
  const { code, stdout, stderr } = await nodosum(argv, env)
  expect({ code, stdout }).toEqual({ code: 78, stdout: '' })
  expect(stderr).toContain('The configuration has 3 errors:')
  expect(stderr).toMatch(/- cluster: .*1 to 64 characters/)
  expect(stderr).toMatch(/- tag: unknown key, did you mean 'tags'\?/)
  expect(stderr).toMatch(/- listen\.port: .*NODOSUM_LISTEN__PORT/)
})

test('validates options from the environment alone', async () => {
  const env = { NODOSUM_CLUSTER: 'shop', NODOSUM_PROFILE: 'development' }
  const { code, stdout } = await nodosum(['config', 'validate'], env)
  expect({ code, stdout }).toEqual({
    code: 0,
    stdout: 'The options are valid; 2 differ from the defaults.\n',
  })
})

test('prints the JSON Schema of the options', async () => {
  const { stdout } = await nodosum(['config', 'schema'])
  expect(JSON.parse(stdout).properties.listen.properties.port).toMatchObject({
    maximum: 65_535,
    'x-nodosum-reload': 'restart',
  })
})

test('loads the files that the options name, unless --options-only is given', async () => {
  const file = join(folder, 'powershell.json')
  const revoked = { file: join(folder, 'missing.json') }
  const options = {
    $schema: 'options.schema.json',
    cluster: 'shop',
    profile: 'development',
    revoked,
  }
  writeFileSync(file, `\uFEFF${JSON.stringify(options)}\r\n`, 'utf16le')
  const argv = ['config', 'validate', '--file', file]
  const env = { NODOSUM_LOG_LEVEL: 'INFO' }
  expect(await nodosum(argv, env)).toMatchObject({
    code: 78,
    stderr: expect.stringContaining('missing.json'),
  })
  expect(await nodosum([...argv, '--options-only'], env)).toMatchObject({ code: 0 })
})
