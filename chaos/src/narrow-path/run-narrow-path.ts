/** QUIC over the minimum IPv6 MTU: two network namespaces joined by a 1,280-byte link. */
import { join } from 'node:path'
import type { Child } from '../child.ts'
import { issueCredentials } from '../issue-credentials.ts'
import { makeNetwork, type Network } from '../network-namespaces.ts'
import { ProcessHarness } from '../process-harness.ts'
import type { NarrowNode, NarrowOrder, NarrowReport } from './narrow-node.ts'

/** One connection over the path. */
export interface NarrowRun {
  readonly packetBytes: 'auto' | number
  /** Whether the path drops fragments, as many firewalls do. */
  readonly dropsFragments: boolean
  /** Bytes to send and get back. */
  readonly bytes: number
}

const cableBytes = 1_280
const dialer = { nodeId: 'dialer', host: 'fd77::1' }
const listener = { nodeId: 'listener', host: 'fd77::2' }
/** One end in each namespace. */
const ends = [dialer, listener]
/** The priority runs the rule before the kernel reassembles fragments. */
const withoutFragments =
  'add table inet narrow; ' +
  'add chain inet narrow in { type filter hook prerouting priority -500; }; ' +
  'add rule inet narrow in exthdr frag exists drop'

/** @throws without permission to create namespaces, or if `ip` or `nft` is missing */
export async function runNarrowPath(run: NarrowRun): Promise<NarrowReport> {
  const { packetBytes, dropsFragments, bytes } = run
  const program = join(import.meta.dirname, 'narrow-node.ts')
  await using harness = new ProcessHarness<NarrowOrder>(program)
  const { directory } = harness
  const network = makeNetwork(`nn${process.pid}`, 1)
  harness.defer(() => network.remove())
  const start = (end: typeof dialer): Promise<Child<NarrowOrder>> => {
    const settings: NarrowNode = { ...end, directory, packetBytes }
    const wrapper = network.enter(ends.indexOf(end))
    return harness.start(end.nodeId, [settings], { wrapper })
  }
  narrow(network, dropsFragments)
  await issueCredentials(
    directory,
    ends.map(({ nodeId }) => nodeId),
  )
  const port = Number(await (await start(listener)).ready)
  const remote = { host: listener.host, port }
  return (await (await start(dialer)).ask({ order: 'echo', remote, bytes })) as NarrowReport
}

function narrow({ configure, cable }: Network, dropsFragments: boolean): void {
  for (const [side, { host }] of ends.entries()) {
    configure(side, 'ip', 'link', 'set', cable(side), 'mtu', String(cableBytes))
    configure(side, 'ip', '-6', 'addr', 'add', `${host}/64`, 'dev', cable(side), 'nodad')
    if (dropsFragments) configure(side, 'nft', withoutFragments)
  }
}
