/** Captures all traffic in an isolated network namespace with tcpdump. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { requirePrograms } from '../../../tools/test-support/src/system-programs.ts'
import { makeNetwork } from '../network-namespaces.ts'
import { ProcessHarness } from '../process-harness.ts'
import type { TalkOrder, Words } from './talking-nodes.ts'

export interface CapturedTraffic {
  readonly bytes: Buffer
  readonly packets: number
  /** Packets that tcpdump dropped. */
  readonly missed: number
}

/** Plaintext end marker: once it is captured, so is all earlier traffic. */
const endMarker = 'nothing follows'
const recordedWithinMs = 20_000

/**
 * Runs `talking-nodes.ts` with these commands and captures its loopback traffic.
 *
 * @throws without permission to create namespaces, or if `ip`, `nft` or `tcpdump` is missing
 */
export async function captureTraffic(
  words: Words,
  orders: readonly TalkOrder[],
): Promise<CapturedTraffic> {
  requirePrograms('tcpdump')
  const program = join(import.meta.dirname, 'talking-nodes.ts')
  await using harness = new ProcessHarness<TalkOrder>(program)
  const { directory } = harness
  const file = join(directory, 'traffic.pcap')
  const network = makeNetwork(`nc${process.pid}`, 1)
  harness.defer(() => network.remove())
  const [ip = '', ...enter] = network.enter(0)
  // Stay root, because tcpdump's default user cannot write here. Use a 64 MiB buffer.
  const flags = [
    '-i',
    'lo',
    '--immediate-mode',
    '-s',
    '0',
    '-U',
    '-B',
    '65536',
    '-Z',
    'root',
    '-w',
    file,
  ]
  const recorder = spawn(ip, [...enter, 'tcpdump', ...flags], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  const ended = once(recorder, 'exit')
  let said = ''
  const listening = new Promise<void>((resolve, reject) => {
    recorder.stderr.setEncoding('utf8').on('data', (text: string) => {
      said += text
      if (said.includes('listening on lo')) resolve()
    })
    recorder.on('exit', () => reject(new Error(`tcpdump exited: ${said}`)))
  })
  try {
    await listening
    const child = await harness.start('nodes', [words], { wrapper: network.enter(0) })
    try {
      for (const order of orders) await child.ask(order)
      await child.ask({ order: 'shout', text: endMarker })
      await recorded(file)
    } finally {
      await child.kill()
    }
  } finally {
    recorder.kill('SIGINT')
    await ended
  }
  const count = (what: string): number =>
    Number(new RegExp(`(\\d+) packets? ${what}`).exec(said)?.[1])
  return {
    bytes: readFileSync(file),
    packets: count('captured'),
    missed: count('dropped by kernel'),
  }
}

async function recorded(file: string): Promise<void> {
  const untilMs = Date.now() + recordedWithinMs
  while (!readFileSync(file).includes(endMarker)) {
    if (Date.now() > untilMs) throw new Error('tcpdump did not capture the end marker')
    await setTimeout(50)
  }
}
