/**
 * `tuning-trial.ts [word]`: measures the advice of docs/production/overload.md on this machine, between two processes. A
 * word selects the trials whose names contain it.
 */
import { fork } from 'node:child_process'
import { Socket } from 'node:dgram'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { createNode, type Node, type SendOptions } from 'nodosum'

/** The receiver settings that vary between trials. */
interface Receiver {
  readonly handlerConcurrencyMax?: number
  readonly receiveBufferBytes?: number
  readonly transport?: 'quic' | 'h2'
}

interface Variant extends Receiver {
  readonly name: string
  readonly measure: (node: Node) => Promise<string>
}

const measuredMs = 3_000
const small = new Uint8Array(128)
const to = 'receiver'

const startNode = (directory: string, nodeId: string, transport: 'quic' | 'h2'): Promise<Node> =>
  createNode({
    cluster: 'tuning',
    nodeId,
    transport,
    profile: 'development',
    developmentDirectory: directory,
    dataDirectory: join(directory, nodeId),
    join: { alone: nodeId === to },
  })

/** Measures calls per second with this many concurrent callers. */
async function rate(callers: number, call: () => Promise<unknown>): Promise<string> {
  const endMs = performance.now() + measuredMs
  let count = 0
  const caller = async (): Promise<void> => {
    for (; performance.now() < endMs; count += 1) await call()
  }
  await Promise.all(Array.from({ length: callers }, caller))
  return `${Math.round((count * 1_000) / measuredMs).toLocaleString('en')} a second`
}

/** Measures the latency of small requests, one every 5 ms, under background load. */
async function tail(
  node: Node,
  callers: number,
  meanwhile: () => Promise<unknown>,
): Promise<string> {
  const times: number[] = []
  const other = rate(callers, meanwhile)
  for (let at = 0; at < measuredMs / 5; at += 1) {
    const startedMs = performance.now()
    await node.application('quick').request(to, small)
    times.push(performance.now() - startedMs)
    await sleep(5)
  }
  times.sort((a, b) => a - b)
  const at = (share: number): string => (times[Math.floor(times.length * share)] ?? 0).toFixed(1)
  return `p50 ${at(0.5)} ms, p99 ${at(0.99)} ms, beside ${await other}`
}

const sending = (node: Node, options: SendOptions) => () =>
  node.application('quick').send(to, small, options)
const big = (node: Node, bytes: number) => () =>
  node.application('big').lane('files').send(to, new Uint8Array(bytes))

const variants: readonly Variant[] = [
  ...[1, 64].flatMap((callers) => [
    {
      name: `confirmed messages, callers: ${callers}`,
      measure: (node: Node) => rate(callers, sending(node, { confirm: 'handled' })),
    },
    {
      name: `jobs, callers: ${callers}`,
      measure: (node: Node) => rate(callers, sending(node, { guarantee: 'at-least-once' })),
    },
  ]),
  ...[256, 1_024].map((handlerConcurrencyMax) => ({
    name: `handlers that wait for 50 ms, handlerConcurrencyMax: ${handlerConcurrencyMax}`,
    handlerConcurrencyMax,
    measure: (node: Node) => rate(1_024, () => node.application('slow').request(to, small)),
  })),
  ...[1_000_000, 64_000].flatMap((bytes) =>
    (['interactive', 'bulk'] as const).map((laneClass) => ({
      name: `requests beside large messages, bytes: ${bytes}, class: ${laneClass}`,
      measure: (node: Node) => {
        node.application('big').lane('files', { class: laneClass })
        return tail(node, 8_000_000 / bytes, big(node, bytes))
      },
    })),
  ),
  ...[212_992, 4_194_304].map((receiveBufferBytes) => ({
    name: `large messages over QUIC to a busy process, receive buffer: ${receiveBufferBytes}`,
    receiveBufferBytes,
    transport: 'quic' as const,
    measure: async (node: Node) => {
      const before = droppedPackets()
      const sent = await rate(64, big(node, 64_000))
      return `${sent}, ${droppedPackets() - before} packets dropped`
    },
  })),
]

/** The packets that the OS dropped because socket buffers were full. */
function droppedPackets(): number {
  const [names = [], values = []] = readFileSync('/proc/net/snmp', 'utf8')
    .split('\n')
    .filter((line) => line.startsWith('Udp:'))
    .map((line) => line.split(' '))
  return Number(values[names.indexOf('RcvbufErrors')])
}

/** Runs the receiving process. */
async function receive(directory: string, receiver: Receiver): Promise<void> {
  const { receiveBufferBytes, handlerConcurrencyMax, transport = 'h2' } = receiver
  if (receiveBufferBytes !== undefined) {
    // Emulate a system with this net.core.rmem_max.
    const grow = Socket.prototype.setRecvBufferSize
    Socket.prototype.setRecvBufferSize = function (bytes) {
      grow.call(this, Math.min(bytes, receiveBufferBytes))
    }
    setInterval(() => {
      for (const endMs = performance.now() + 30; performance.now() < endMs;);
    }, 100)
  }
  const node = await startNode(directory, to, transport)
  for (const name of ['quick', 'big']) {
    node
      .application(name)
      .onMessage(() => undefined)
      .onRequest((payload) => payload)
  }
  const slow = node.application('slow').onRequest(() => sleep(50))
  if (handlerConcurrencyMax !== undefined) slow.configure({ handlerConcurrencyMax })
  process.send?.('ready')
  process.once('disconnect', () => process.exit())
}

async function run({ name, measure, ...receiver }: Variant): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-tuning-'))
  const child = fork(import.meta.filename, ['--receive', directory, JSON.stringify(receiver)])
  await once(child, 'message')
  const node = await startNode(directory, 'sender', receiver.transport ?? 'h2')
  await node.application('quick').request(to, small)
  process.stdout.write(`${name}: ${await measure(node)}\n`)
  await node.close()
  child.disconnect()
  await once(child, 'exit')
  rmSync(directory, { recursive: true })
}

const [first = '', directory = '', receiver = '{}'] = process.argv.slice(2)
if (first === '--receive') await receive(directory, JSON.parse(receiver))
else for (const one of variants) if (one.name.includes(first)) await run(one)
