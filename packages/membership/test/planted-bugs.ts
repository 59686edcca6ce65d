import { type PlantedBug, replaced } from '@nodosum/testkit/internal'
import { AdmissionControl } from '../src/core/admission.ts'
import { Coordinates } from '../src/core/coordinates.ts'
import { Dissemination } from '../src/core/dissemination.ts'
import { Entry } from '../src/core/entry.ts'
import { FailureDetector } from '../src/core/failure-detector.ts'
import { bootTagOf } from '../src/core/hash.ts'
import { addressOf } from '../src/core/member.ts'
import { MemberTable } from '../src/core/member-table.ts'
import { MemberUpdates } from '../src/core/member-updates.ts'
import { MembershipCore } from '../src/core/membership-core.ts'
import { Metadata } from '../src/core/metadata.ts'
import { OwnRecord } from '../src/core/own-record.ts'
import { PacketQueue } from '../src/core/packet-queue.ts'
import { Suspicion } from '../src/core/suspicion.ts'
import { Suspicions } from '../src/core/suspicions.ts'
import { type UserEvent, UserEvents } from '../src/core/user-events.ts'
import { rewrittenPacket } from './rewritten-packet.ts'

/** Plants several bugs that only show together. */
const together =
  (...plants: readonly (() => () => void)[]): (() => () => void) =>
  () => {
    const repairs = plants.map((plant) => plant())
    return () => {
      for (const repair of repairs) repair()
    }
  }

const ofSuspicions: readonly PlantedBug[] = [
  {
    name: 'alive-resurrects',
    says: 'An "alive" update with the same incarnation reverts a failure.',
    plant: () =>
      replaced(MemberUpdates.prototype, 'applyState', (right) => {
        return function applyState(this: MemberUpdates, nowMs, update, source) {
          const more = update.state === 'alive' ? 1 : 0
          right.call(this, nowMs, { ...update, counter: update.counter + more }, source)
        }
      }),
  },
  {
    name: 'refutes-in-vain',
    says: 'A node refutes an accusation with the incarnation that was accused.',
    plant: () =>
      replaced(OwnRecord.prototype, 'announce', (right) => {
        return function announce(this: OwnRecord, nowMs, state, counter) {
          right.call(this, nowMs, state, counter && counter - 1)
        }
      }),
  },
  {
    name: 'no-suspicion',
    says: 'A member that misses a probe is declared failed at once.',
    plant: () =>
      replaced(Suspicion.prototype, 'arm', (right) => {
        return function arm(this: Suspicion, nowMs) {
          right.call(this, nowMs, 1)
        }
      }),
  },
  {
    name: 'never-confirms',
    says: 'Confirmations do not shorten a suspicion.',
    plant: () => replaced(Suspicion.prototype, 'confirm', () => () => false),
  },
  {
    name: 'confirms-alone',
    says: 'One accuser counts repeatedly, so one unhealthy node can fail others.',
    plant: () => {
      let count = 0
      return replaced(Suspicion.prototype, 'confirm', (right) => {
        return function confirm(this: Suspicion, accusers) {
          return right.call(
            this,
            accusers.map(() => (count += 1)),
          )
        }
      })
    },
  },
  {
    name: 'link-vetoes-all',
    says: 'Traffic keeps a member alive long after it has stopped.',
    plant: () =>
      replaced(Entry.prototype, 'isAliveByTraffic', () => {
        return function isAliveByTraffic(this: Entry, nowMs) {
          return nowMs - this.linkActiveMs < 600_000
        }
      }),
  },
  {
    name: 'accuses-after-a-pause',
    says: 'A process that has stalled accuses others for the acks it missed.',
    plant: together(
      () => replaced(FailureDetector.prototype, 'abandonProbes', () => () => undefined),
      () => replaced(Suspicions.prototype, 'extend', () => () => undefined),
    ),
  },
]

const ofProbes: readonly PlantedBug[] = [
  {
    name: 'no-helpers',
    says: 'A member is accused without any indirect probe.',
    plant: () =>
      replaced(MemberTable.prototype, 'pick', (right) => {
        return function pick(this: MemberTable, random, count, isWanted) {
          return isWanted === undefined ? right.call(this, random, count) : []
        }
      }),
  },
  {
    name: 'answers-for-others',
    says: 'A node acknowledges pings for the previous owner of its address.',
    plant: together(
      () =>
        replaced(MembershipCore.prototype, 'handlePacket', (right) => {
          return function handlePacket(this: MembershipCore, nowMs, from, bytes) {
            const target = this.self.nodeId
            const forMe = rewrittenPacket(bytes, (packet) =>
              packet.body.kind === 'ping'
                ? { ...packet, body: { ...packet.body, target } }
                : packet,
            )
            right.call(this, nowMs, from, forMe)
          }
        }),
      () =>
        replaced(FailureDetector.prototype, 'receiveAck', (right) => {
          return function receiveAck(this: FailureDetector, nowMs, source, ...given) {
            const anybody = Object.create(source, { isProcess: { value: () => true } })
            right.call(this, nowMs, anybody, ...given)
          }
        }),
    ),
  },
  {
    name: 'takes-poison',
    says: 'An implausible round trip corrupts the coordinate of the node.',
    plant: () =>
      replaced(Coordinates.prototype, 'observe', (right) => {
        return function observe(this: Coordinates, peer, theirs, measuredMs) {
          return right.call(this, peer, theirs, Math.min(10_000, measuredMs))
        }
      }),
  },
]

const ofNews: readonly PlantedBug[] = [
  {
    name: 'tells-once',
    says: 'Each update is gossiped to only one member.',
    plant: () =>
      replaced(Dissemination.prototype, 'take', (right) => {
        return function take(this: Dissemination, _limit, offer) {
          right.call(this, 1, offer)
        }
      }),
  },
  {
    name: 'events-twice',
    says: 'An event is delivered twice.',
    plant: () => {
      let again: UserEvent | undefined
      return replaced(UserEvents.prototype, 'next', (right) => {
        return function next(this: UserEvents) {
          const event = again ?? right.call(this)
          again = event === again ? undefined : event
          return event
        }
      })
    },
  },
  {
    name: 'takes-old-metadata',
    says: 'An old list of applications replaces a newer one.',
    plant: () =>
      replaced(Metadata.prototype, 'merged', (right) => {
        return function merged(this: Metadata, run) {
          const isOld = run.to < this.version
          return isOld ? right.call(Metadata.empty, { ...run, from: 0 }) : right.call(this, run)
        }
      }),
  },
  {
    name: 'digest-holds-the-gone',
    says: 'A departed member stays in the digest, so views never converge.',
    plant: () =>
      replaced(Entry.prototype, 'digestHash', (right) => {
        return function digestHash(this: Entry) {
          return right.call(Object.create(this, { state: { value: 'alive' } }))
        }
      }),
  },
]

const ofWhoBelongs: readonly PlantedBug[] = [
  {
    name: 'mixes-clusters',
    says: 'A node accepts packets from other clusters.',
    plant: () => replaced(PacketQueue.prototype, 'isOwnCluster', () => () => true),
  },
  {
    name: 'returns-below',
    says: 'A restarted node does not exceed the epoch that its peers remember.',
    plant: () =>
      replaced(OwnRecord.prototype, 'exceed', (right) => {
        return function exceed(this: OwnRecord, nowMs, known) {
          right.call(this, nowMs, known - 1)
        }
      }),
  },
  {
    name: 'forgets-the-failed',
    says: 'Failed members are not contacted again, so partitions do not heal.',
    plant: () =>
      replaced(PacketQueue.prototype, 'send', (right) => {
        return function send(this: PacketQueue, to, body, first) {
          if (body.kind !== 'join' || !('nodeId' in to)) right.call(this, to, body, first)
        }
      }),
  },
  {
    name: 'hearsay-admission',
    says: 'A node that is not admitted gets in through gossip.',
    plant: () => {
      let isHearsay = false
      return together(
        () =>
          replaced(MemberUpdates.prototype, 'applyRecord', (right) => {
            return function applyRecord(this: MemberUpdates, nowMs, record, source) {
              isHearsay = !source.isProcess(record.nodeId, bootTagOf(record.bootId))
              right.call(this, nowMs, record, source)
            }
          }),
        () =>
          replaced(AdmissionControl.prototype, 'refusalOf', (right) => {
            return function refusalOf(this: AdmissionControl, record) {
              return isHearsay ? null : right.call(this, record)
            }
          }),
      )()
    },
  },
  {
    name: 'takes-any-incarnation',
    says: 'A node accepts an implausible incarnation counter.',
    plant: () => replaced(MemberTable.prototype, 'isPlausible', () => () => true),
  },
  {
    name: 'speaks-the-newest',
    says: 'A node sends its newest version to peers that do not support it.',
    plant: () =>
      replaced(PacketQueue.prototype, 'send', (right) => {
        return function send(this: PacketQueue, to, body, first) {
          // A bare address has no known versions, so it gets the newest.
          const address = 'nodeId' in to ? addressOf(to) : { host: to.host, port: to.port }
          if (address !== undefined) right.call(this, address, body, first)
        }
      }),
  },
]

/** Each bug is patched into the classes of this process for one run. */
export const plantedBugs: readonly PlantedBug[] = [
  ...ofSuspicions,
  ...ofProbes,
  ...ofNews,
  ...ofWhoBelongs,
]

/** Runs a function with one bug planted. */
export function withBug<Result>(name: string, run: () => Result): Result {
  const bug = plantedBugs.find((one) => one.name === name)
  if (bug === undefined) throw new Error(`unknown planted bug ${name}`)
  const repair = bug.plant()
  try {
    return run()
  } finally {
    repair()
  }
}
