import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { NodeBudgets } from '../../src/core/byte-budget.ts'
import { LaneCounts } from '../../src/core/lane-counts.ts'
import type { ReceiveStream } from '../../src/core/receive-stream.ts'
import { SessionCore } from '../../src/core/session-core.ts'
import { SlabPool } from '../../src/core/slab-pool.ts'
import type { StreamReader } from '../../src/core/stream-reader.ts'
import { sessionLimits, streamsOptions } from '../../src/options.ts'
import type { LaneKind } from '../../src/wire/open.ts'

const options = streamsOptions.parse({ lanesPerApplicationMax: 2 })
const limits = sessionLimits(options)

/** Two cores. The second receives what the first writes. */
class Pair {
  readonly near: SessionCore = this.#core()
  readonly far: SessionCore = this.#core()
  readonly arrived: { lane: ReceiveStream; bodies: string[] }[] = []
  readonly #readers: Record<'near' | 'far', Map<number, StreamReader>> = {
    near: new Map(),
    far: new Map(),
  }

  constructor() {
    this.far.handler = {
      control: () => undefined,
      idle: () => true,
      closed: () => undefined,
      lane: (lane) => {
        const bodies: string[] = []
        this.arrived.push({ lane, bodies })
        lane.receiver = {
          frame: (_type, _sequence, bytes, start, end) => {
            bodies.push(Buffer.from(bytes.subarray(start, end)).toString())
          },
          closed: () => undefined,
        }
      },
    }
    for (const side of ['near', 'far'] as const) {
      const core = this[side]
      this.#readers[side].set(0, core.controlReader(core.attach()))
    }
  }

  exchange(): void {
    for (let round = 0; round < 6; round++) {
      this.#carry(this.near, this.far, this.#readers.far)
      this.#carry(this.far, this.near, this.#readers.near)
    }
  }

  #carry(from: SessionCore, to: SessionCore, readers: Map<number, StreamReader>): void {
    from.turn(0)
    for (let write = from.poll(); write !== null; write = from.poll()) {
      if (to.connection === null) continue
      const reader = readers.get(write.stream) ?? to.laneReader(to.connection)
      readers.set(write.stream, reader)
      reader.push(write.bytes.slice())
      if (write.tail !== null) reader.push(write.tail.slice())
    }
    from.advance(1_000)
  }

  #core(): SessionCore {
    return new SessionCore({
      nowMs: 0,
      limits,
      pool: new SlabPool((bytes) => new Uint8Array(bytes), 4),
      budgets: new NodeBudgets(options).ofSession(),
      peerWindowBytes: 65_536,
      laneCounts: new LaneCounts(),
      nextSerial: () => 1,
      onDirty: () => undefined,
    })
  }
}

/** Names that a joined string would confuse: `a/b` and `c`, `a` and `b/c`. */
const name = fc
  .array(fc.constantFrom('a', 'b', '/', '.', ':', '\u0000', '|', ',', ' ', '"', '\\', 'é'), {
    maxLength: 4,
  })
  .map((parts) => parts.join(''))

const lane = fc.record({
  kind: fc.constantFrom<LaneKind>('messages', 'requests'),
  application: name,
  name,
})

describe('lane names', () => {
  it('never collide, whatever separators they contain, and count only toward their application', async () => {
    await fc.assert(
      fc.property(
        fc.uniqueArray(lane, {
          maxLength: 12,
          comparator: (one, other) =>
            one.kind === other.kind &&
            one.application === other.application &&
            one.name === other.name,
        }),
        (wanted) => {
          const pair = new Pair()
          pair.exchange()
          const opened: string[] = []
          const perApplication = new Map<string, number>()
          for (const { kind, application, name: called } of wanted) {
            const before = perApplication.get(application) ?? 0
            expect(pair.near.lifecycle.problem(application) === null).toBe(before < 2)
            if (before === 2) continue
            perApplication.set(application, before + 1)
            const body = Buffer.from(JSON.stringify([kind, application, called]))
            const out = pair.near.openLane(kind, application, called)
            const at = out.frame(0x90, 0, body.length)
            out.buffer.set(body, at)
            opened.push(body.toString())
          }
          pair.exchange()
          expect([pair.near.ending, pair.far.ending]).toEqual([null, null])
          const heard = pair.arrived.map(
            ({ lane: { kind, application, name: called }, bodies }) => {
              expect(bodies).toEqual([JSON.stringify([kind, application, called])])
              return bodies[0]
            },
          )
          expect(heard).toEqual(opened)
        },
      ),
      { numRuns: 300 },
    )
  })
})
