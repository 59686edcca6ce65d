/** Captures all traffic in an isolated network namespace with tcpdump. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { requirePrograms } from '../../../tools/test-support/src/system-programs.ts'
import { Child } from '../child.ts'
import { makeNetwork } from '../network-namespaces.ts'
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
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-captured-'))
  const file = join(directory, 'traffic.pcap')
  const network = makeNetwork(`nc${process.pid}`, 1)
  try {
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
      const program = join(import.meta.dirname, 'talking-nodes.ts')
      const options = { wrapper: network.enter(0) }
      const child = await Child.start<TalkOrder>(program, [JSON.stringify(words)], options)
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
  } finally {
    network.remove()
    rmSync(directory, { recursive: true, force: true })
  }
}

async function recorded(file: string): Promise<void> {
  const untilMs = Date.now() + recordedWithinMs
  while (!readFileSync(file).includes(endMarker)) {
    if (Date.now() > untilMs) throw new Error('tcpdump did not capture the end marker')
    await setTimeout(50)
  }
}
