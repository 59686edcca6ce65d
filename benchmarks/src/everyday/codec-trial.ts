/** Compares the time to encode and decode an object with that of JSON, to and from bytes. */
import { PayloadCodec } from '@nodosum/kernel/codec'
import { invoiceOf } from '../../../apps/cli/src/load-test/invoice.ts'
import { goalLines } from '../goal-table.ts'
import { judge } from '../goals.ts'

const codec = new PayloadCodec({ depthMax: 32, itemsMax: 100_000, bytesMax: 2 ** 20 })
const rounds = 9
const kilobytesPerRound = 2_000

for (const kilobytes of [1, 50]) {
  const invoice = invoiceOf(kilobytes)
  const timeOf = (roundTrip: () => unknown): number => {
    const startMs = performance.now()
    for (let done = 0; done < kilobytesPerRound; done += kilobytes) roundTrip()
    return performance.now() - startMs
  }
  const ours = (): unknown => codec.decode(codec.encode(invoice).bytes, true)
  const json = (): unknown => JSON.parse(Buffer.from(JSON.stringify(invoice)).toString())
  // The first half of the rounds is the warm-up.
  const ratios = Array.from({ length: 2 * rounds }, () => timeOf(ours) / timeOf(json)).slice(rounds)
  const title = `encoding and decoding ${kilobytes} KB ÷ JSON`
  const goal = { title, of: 'codec', atMost: Number.POSITIVE_INFINITY, aim: 1 }
  console.log(goalLines([judge(goal, ratios, rounds)]))
}
