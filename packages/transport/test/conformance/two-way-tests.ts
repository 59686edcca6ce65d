import type { ByteStream } from '@nodosum/kernel'
import {
  type ConformanceTest,
  conformanceTest,
  expectEqual,
  type TestRun,
} from '../../src/conformance/conformance-test.ts'
import { record, recordStreams, type StreamLog } from '../../src/conformance/streams.ts'

const greeting = Uint8Array.of(1)
const chunk = Uint8Array.from({ length: 65_536 }, (_, index) => index % 251)

/** Writes as fast as backpressure allows, and then ends the stream. */
function send(stream: ByteStream, chunks: number): void {
  let left = chunks
  stream.onWritable = () => {
    while (left > 0) {
      left -= 1
      if (!stream.write(chunk)) return
    }
    stream.end()
  }
  stream.onWritable()
}

const total = (logs: readonly StreamLog[]): number => logs.reduce((sum, log) => sum + log.bytes, 0)

async function sendBothWays(run: TestRun, streams: number, chunks: number): Promise<void> {
  const { dialer, acceptor } = await run.connect()
  const accepted = recordStreams(acceptor)
  const opened = Array.from({ length: streams }, () => record(dialer.openStream()))
  for (const { stream } of opened) stream.write(greeting)
  await run.until('the streams are open at both ends', () => total(accepted) === streams)
  for (const { stream } of accepted) stream.write(greeting)
  // Both ends begin in the same turn of the event loop, so that their writes meet.
  const received = [...opened, ...accepted]
  for (const { stream } of received) send(stream, chunks)
  const isOver = (): boolean => received.filter((log) => log.ends === 1).length === 2 * streams
  while (!isOver()) {
    const seen = total(received)
    // The limit is below the transports' keep-alive interval, so that a ping cannot end a stall unnoticed.
    await run.until(
      `more than ${seen} bytes arrive`,
      () => isOver() || total(received) > seen,
      5_000,
    )
  }
  const sent = Buffer.concat([greeting, Buffer.alloc(chunks * chunk.length, chunk)])
  for (const log of received) {
    expectEqual(
      `stream ${log.stream.id} is intact`,
      sent.equals(Buffer.concat(log.chunks ?? [])),
      true,
    )
    expectEqual(`faults of stream ${log.stream.id}`, [...log.violations, ...log.resets], [])
  }
}

/** Bulk traffic in both directions of a new connection. It proves little where socket buffers are as large as loopback's. */
export const twoWayTests: readonly ConformanceTest[] = [
  conformanceTest('one stream in each direction carries 4 MiB', (run) => sendBothWays(run, 1, 64)),
  conformanceTest('12 streams in each direction carry 320 KiB each', (run) =>
    sendBothWays(run, 12, 5),
  ),
  conformanceTest('150 streams in each direction carry 64 KiB each', (run) =>
    sendBothWays(run, 150, 1),
  ),
]
