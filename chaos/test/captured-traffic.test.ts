/** A packet capture of a cluster must reveal no plaintext. */
import { generateGossipKey } from 'nodosum'
import { expect, it } from 'vitest'
import { captureTraffic } from '../src/capture/captured-traffic.ts'
import type { Words } from '../src/capture/talking-nodes.ts'

const words: Words = {
  payload: 'planted-payload',
  application: 'planted-application',
  method: 'plantedMethod',
  cluster: 'planted-cluster',
  node: 'planted-node',
  tag: 'planted-tag',
  header: 'planted-header',
  error: 'planted-error',
  gossipKey: generateGossipKey(),
}

/** Returns the markers found in the traffic, verbatim or encoded. */
function found(bytes: Buffer): string[] {
  const key = Buffer.from(words.gossipKey.slice('ngk1_'.length), 'base64url')
  const secrets = Object.entries({ ...words, keyBytes: key }).filter(([, word]) => {
    const plain = Buffer.from(word as string)
    const forms = [
      plain,
      Buffer.from(plain.toString('hex')),
      Buffer.from(plain.toString(), 'utf16le'),
    ]
    return forms.some((form) => bytes.includes(form))
  })
  return secrets.map(([name]) => name)
}

it('a capture of a cluster under load contains no payload, name or key', async () => {
  const { bytes, packets, missed } = await captureTraffic(words, [{ order: 'talk', calls: 50 }])
  expect(found(bytes)).toEqual([])
  expect({ missed, isLoad: packets > 1_000 }).toEqual({ missed: 0, isLoad: true })
})

it('a capture contains data that is sent unencrypted', async () => {
  const text = Object.values(words).join(' ')
  const { bytes } = await captureTraffic(words, [{ order: 'shout', text }])
  expect(found(bytes)).toEqual(Object.keys(words))
})
