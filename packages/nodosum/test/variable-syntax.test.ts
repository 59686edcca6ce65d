// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables that no shell has expanded
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { scratch } from '../../../tests/support/start-nodes.ts'
import { applyEnvironment } from '../src/config/node-config.ts'
import { createNode, fromEnvironment, generateSecret } from '../src/index.ts'

const [comment, reference, home] = ['an inline comment', 'another variable', 'begins with ~']
const base = {
  cluster: 'shop',
  secret: generateSecret(),
  listen: { host: '127.0.0.1', port: 0 },
  join: { alone: true },
}

it.each([
  ['DATA_DIRECTORY', '/planted # jobs live here', comment],
  ['DATA_DIRECTORY', '/planted\t#1', comment],
  ['DATA_DIRECTORY', '# planted', comment],
  ['DATA_DIRECTORY', '${VOLUME}/planted', reference],
  ['DATA_DIRECTORY', '/planted/$(POD_NAME)', reference],
  ['DATA_DIRECTORY', '$HOME/planted', reference],
  ['DATA_DIRECTORY', '~/planted', home],
  ['DATA_DIRECTORY_FILE', '~/planted', home],
  ['REVOKED_FILE', 'planted.json # watched', comment],
  ['REVOKED__NODE_IDS', 'a,b # planted', comment],
  ['REVOKED__CRL', 'planted.crl,~/b.crl', home],
  ['REVOKED__CRL', 'https://me:planted@${CA_HOST}/a.crl', reference],
  ['REVOKED__CRL', 'https://planted:${CA_PASSWORD}@ca.test/a.crl', reference],
  ['AUDIT', '{"file":"~/planted"}', home],
  ['BAN_MS', '30 # planted', comment],
  ['TAGS__zone', 'eu #planted', comment],
  ['TAGS__zone', '${planted}', reference],
  ['SECRET', 'planted # the old one', comment],
  ['DISCOVERY__CONSUL__TOKEN_FILE', '~/planted', home],
  ['ADMIN__TOKENS__READ', '$THE_READ_TOKEN_OF_THE_SHOP_CLUSTER', reference],
  ['ADMIN__TOKENS__READ', '${SHOP_ADMIN_READ_TOKEN:-planted-planted}', reference],
  ['ADMIN__TOKENS__READ', ' # planted: create one with openssl rand', comment],
  ['ADMIN', '{"tokens":{"read":"${planted_planted_planted_planted}"}}', reference],
])('NODOSUM_%s=%j stops the start, and is not quoted', async (name, text, cause) => {
  const env = { [`NODOSUM_${name}`]: text }
  const error = await createNode(base, { env }).then(
    (node) => node.close(),
    (reason) => reason,
  )
  expect(error?.code).toBe('ERR_NODOSUM_CONFIG_INVALID')
  expect(error.message).toMatch(new RegExp(`NODOSUM_${name}: the value .*${cause}`))
  expect(JSON.stringify([error.message, error.details])).not.toContain('planted')
})

it.each([
  ['DATA_DIRECTORY', '/srv/c#/~old/my data'],
  ['DATA_DIRECTORY', 'C:\\PROGRA~1\\$shop'],
  ['CONFIG_VERSION', 'Fix the cart #12'],
  ['TAGS__color', '#ff0000'],
  ['TAGS', '{"channel":"ask in #shop"}'],
  ['ADMIN__TOKENS__READ', '~/a${b}c # $(D)'],
  ['ADMIN__TOKENS__READ', '#a$b'],
  ['ADMIN', '{"tokens":{"read":"~/a${b}c"}}'],
  ['DISCOVERY__CONSUL__TOKEN', 'a${b} #c'],
  ['IDENTITY__CA', '# Issuer: shop\n-----BEGIN CERTIFICATE-----'],
  ['REVOKED__CRL', 'https://me:a${b}c@ca.test/~shop/a.crl?signature=d${e}#f'],
])('NODOSUM_%s=%j is taken as it is', (name, text) => {
  const { options, problems } = applyEnvironment({}, { [`NODOSUM_${name}`]: text })
  expect(problems).toEqual([])
  expect(JSON.stringify(options)).toContain(text.startsWith('{') ? text : JSON.stringify(text))
})

it('a file may have any name and any content', () => {
  const [file, dataDirectory] = [join(scratch(), '${a} # b'), '~/${c} # d']
  writeFileSync(file, dataDirectory)
  expect(applyEnvironment({}, { NODOSUM_DATA_DIRECTORY_FILE: file })).toMatchObject({
    options: { dataDirectory },
    problems: [],
  })
})

it('fromEnvironment refuses a reference, but not a password that contains one', async () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  const admin = { port: 0, tokens: { read: fromEnvironment('SHOP_TOKEN') } }
  vi.stubEnv('SHOP_TOKEN', '${THE_READ_TOKEN_OF_THE_SHOP_CLUSTER}')
  await expect(createNode({ ...base, admin })).rejects.toMatchObject({
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    message: expect.stringContaining('SHOP_TOKEN: the value refers to another variable'),
  })
  vi.stubEnv('SHOP_TOKEN', '~/a${b} # c')
  expect(await admin.tokens.read.read(new AbortController().signal)).toBe('~/a${b} # c')
})
