import { createHash } from 'node:crypto'
import { expect, it } from 'vitest'
import { secretsProblem, splitSecrets } from '../../src/core/secret-format.ts'
import { describeEncodedPhrases } from '../../src/secrets/encoded-phrase.ts'

const bytesOf = (seed: number, outputLength = 32): Buffer =>
  createHash('shake256', { outputLength }).update(`${seed}`).digest()
const encode = (value: string | Buffer): string[] =>
  (['hex', 'base64', 'base64url'] as const).map((name) => Buffer.from(value).toString(name))

it.each([
  'nobody will ever guess this one, right?\n',
  'tea-shop-eu-west-1-staging-key-07',
  'TEA_SHOP_PRODUCTION_CLUSTER_KEY_2',
  'OurTeaShopClusterInProduction2030!',
  'ourteashopclusterinproductionkey',
  'очень-длинная-фраза',
])('recognises %j in every encoding', (phrase) => {
  expect(describeEncodedPhrases(encode(phrase))).toHaveLength(3)
})

it('passes random bytes, also if they were encoded twice', () => {
  const secrets = Array.from({ length: 2_000 }, (_, seed) => encode(bytesOf(seed))).flat()
  expect(describeEncodedPhrases([...secrets, ...secrets.flatMap(encode)])).toEqual([])
})

it.each([
  [64, 'base64', 64],
  [64, 'base64', 76],
  [240, 'base64', 64],
  [32, 'hex', 60],
] as const)('explains %i bytes in %s that are wrapped at column %i', (length, encoding, width) => {
  const joined = bytesOf(0, length).toString(encoding)
  const wrapped = joined.replaceAll(new RegExp(`.{${width}}`, 'g'), '$&\n')
  expect(secretsProblem(splitSecrets(wrapped))).toContain('wrapped, join its lines')
  expect(secretsProblem([joined])).toBeNull()
})
