/** A brief selection; `npm run chaos -- conformance` runs every test over every link. */
import { conformanceTestsFor } from '@nodosum/transport/conformance'
import { afterAll, describe, expect, it } from 'vitest'
import { throughFaultyLinks } from '../src/conformance/faulty-links.ts'
import { linkKinds } from '../src/conformance/link-kinds.ts'
import { harnessOf, transportKinds } from '../src/conformance/transports.ts'

/** One test of each kind; the last sends enough data to trigger the rare faults. */
const brief = [
  'both ends identify each other by their certificates',
  'an acceptor with an expired certificate is refused',
  'half close: end reaches the peer after all bytes, and the other direction stays open',
  'a slow reader does not block other streams',
  'ping measures the round trip, from both ends and several at once',
  'a peer killed in mid-write is detected, and its received bytes stay valid',
  'the close reason reaches both ends, and the first reason wins',
  '500 concurrent streams each get their own bytes back',
]
/** Tests that are slow only because of the link's latency. */
const tooLong: Readonly<Record<string, readonly string[]>> = {
  far: ['a slow reader does not block other streams'],
}
/** Links that are too slow for a test. */
const notBriefly = ['clean', 'rough', 'leaky']

describe.each(
  transportKinds.flatMap((transport) =>
    linkKinds[transport]
      .filter(({ name }) => !notBriefly.includes(name))
      .map((link) => ({ transport, link, name: link.name })),
  ),
)('$transport keeps the contract over a link that is $name:', ({ transport, link, name }) => {
  const { harness, remove } = harnessOf(transport)
  const links = throughFaultyLinks(harness, link, 'brief')
  afterAll(remove)
  const titles = brief.filter((title) => tooLong[name]?.includes(title) !== true)
  const tests = conformanceTestsFor(links.harness).filter((test) => titles.includes(test.name))

  for (const test of tests) it(test.name, () => test.run(links.harness), 60_000)

  it('and every fault of the link has fired', () => {
    expect(tests).toHaveLength(titles.length)
    for (const fault of link.expected) expect([fault, links.fired(fault)]).not.toEqual([fault, 0])
  })
})
