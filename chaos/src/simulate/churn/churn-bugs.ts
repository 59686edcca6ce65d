import { everyNth, type PlantedBug, replaced } from '@nodosum/testkit/internal'
import { ResetNotices } from '../../../../packages/adapters/src/rate-limit/cluster-counters.ts'
import { LastCounts } from '../../../../packages/adapters/src/rate-limit/last-counts.ts'
import { Claims } from '../../../../packages/messaging/src/state/claims.ts'
import { EntryTable } from '../../../../packages/messaging/src/state/entry-table.ts'
import { Handover } from '../../../../packages/messaging/src/state/handover.ts'
import { HeldKeys } from '../../../../packages/messaging/src/state/held-keys.ts'
import { Feed } from '../../../../packages/messaging/src/topics/feed.ts'
import { Feeds } from '../../../../packages/messaging/src/topics/feeds.ts'
import { HandlerSubscription } from '../../../../packages/messaging/src/topics/handler-subscription.ts'
import { KeyIndex } from '../../../../packages/messaging/src/topics/key-index.ts'
import { StubReader } from '../../../../packages/messaging/src/topics/keys/stub-reader.ts'
import type { Delivery } from '../../../../packages/messaging/src/topics/subscription.ts'
import type { BugSearch } from '../bug-search.ts'
import { type ClusterResult, runCluster } from '../cluster/run-cluster.ts'
import { scenarioOf } from '../cluster-scenarios.ts'

interface ChurnBug extends PlantedBug {
  /** The invariant that must detect the bug. */
  readonly breaks: string
  readonly place: readonly [scenario: string, seed: number]
}

export const plantedChurnBugs: readonly ChurnBug[] = [
  {
    name: 'delivers-twice',
    says: 'A subscription receives each message twice.',
    breaks: 'a message arrives once',
    place: ['topics-orderly', 1],
    plant: () => deliverInstead((delivery) => [delivery, delivery]),
  },
  {
    name: 'swaps-messages',
    says: 'A subscription receives each pair of messages in reverse order.',
    breaks: "messages arrive in the publisher's order",
    place: ['topics-orderly', 1],
    plant: () => {
      const held = new Map<object, Delivery>()
      return deliverInstead((delivery, subscription) => {
        const earlier = held.get(subscription)
        if (held.delete(subscription)) return [delivery, earlier as Delivery]
        held.set(subscription, delivery)
        return []
      })
    },
  },
  {
    name: 'drops-silently',
    says: 'One delivery in fifty is dropped without a gap.',
    breaks: 'a message arrives, or a gap is reported afterwards',
    place: ['topics-orderly', 1],
    plant: () => {
      const isDropped = everyNth(50)
      return deliverInstead((delivery) => (isDropped() ? [] : [delivery]))
    },
  },
  {
    name: 'ignores-keys',
    says: 'Every subscription of a topic matches every key.',
    breaks: 'only matching messages arrive',
    place: ['topics-orderly', 1],
    plant: () => replaced(KeyIndex.prototype, 'match', () => KeyIndex.prototype.all),
  },
  {
    name: 'never-signs-off',
    says: 'A closing node does not tell its subscribers that they have all of its messages.',
    breaks: 'restarts and broken connections cause no gap',
    place: ['topics-orderly', 1],
    plant: () => replaced(Feeds.prototype, 'isSettled', () => () => false),
  },
  {
    name: 'reports-gaps-too-early',
    says: 'A gap is reported when a publisher fails, but not for what it publishes until it is back.',
    breaks: 'a message arrives, or a gap is reported afterwards',
    place: ['topics-swarm', 1],
    plant: () =>
      replaced(HandlerSubscription.prototype, 'notify', (right) => {
        return function notify(this: HandlerSubscription, gap) {
          if (gap.reason === 'failed') right.call(this, gap)
        }
      }),
  },
  {
    name: 'forgets-who-returns',
    says: 'A publisher sends nothing to a subscriber that it has once declared failed.',
    breaks: 'delivery resumes after the faults',
    place: ['topics-swarm', 1],
    plant: () =>
      replaced(Feeds.prototype, 'presenceChanged', (right) => {
        return function presenceChanged(this: Feeds, peer) {
          if (peer.state !== 'present')
            Object.defineProperty(peer, 'topics', { get: () => new Map(), set: () => undefined })
          right.call(this, peer)
        }
      }),
  },
  {
    name: 'keeps-nothing-for-the-paused',
    says: 'A publisher drops the queue of a subscriber that it has declared failed, and reports a gap.',
    breaks: 'bursts and short pauses lose nothing',
    place: ['topics-paused', 1],
    plant: () =>
      replaced(Feed.prototype, 'offer', (right) => {
        return function offer(this: Feed, ...message) {
          if (this.peer.state !== 'present') this.queue.shed()
          return right.apply(this, message)
        }
      }),
  },
  {
    name: 'drops-fetched',
    says: 'One fetched message in five is dropped without a gap.',
    breaks: 'a message arrives, or a gap is reported afterwards',
    place: ['topics-keys-orderly', 1],
    plant: () =>
      replaced(StubReader.prototype, 'read', (right) => {
        const isDropped = everyNth(5)
        return function read(this: StubReader, batch, deliver) {
          return right.call(this, batch, (...fetched) => (isDropped() ? null : deliver(...fetched)))
        }
      }),
  },
  {
    name: 'overtakes-fetches',
    says: 'A lane delivers later copies while it fetches a message.',
    breaks: "messages arrive in the publisher's order",
    place: ['topics-keys-orderly', 1],
    plant: () =>
      replaced(StubReader.prototype, 'read', (right) => {
        return function read(this: StubReader, ...stubs) {
          void right.apply(this, stubs)
          return null
        }
      }),
  },
  {
    name: 'takes-busy-keys',
    says: 'A new owner uses a key while a call on the former owner is still running.',
    breaks: 'one call at a time per key',
    place: ['state-database', 1],
    plant: () =>
      replaced(Handover.prototype, 'give', (right) => {
        return function give(this: Handover, ...given) {
          return { ...right.apply(this, given), busy: [] }
        }
      }),
  },
  {
    name: 'drops-the-handover',
    says: 'A new owner discards the values that it receives.',
    breaks: 'no confirmed update is lost',
    place: ['state-handover', 1],
    plant: () => replaced(Handover.prototype, 'take', () => async () => 0),
  },
  {
    name: 'keeps-stale-copies',
    says: 'A node keeps its entries when their keys move, or when it was away.',
    breaks: 'no owner resumes from a stale copy',
    place: ['state-swarm', 1],
    plant: () => replaced(EntryTable.prototype, 'invalidate', () => () => undefined),
  },
  {
    name: 'serves-every-key-of-a-newcomer',
    says: "A node that has spared a new member serves that member's keys from a draining node too.",
    breaks: 'no confirmed update is lost',
    place: ['state-large', 1],
    plant: () =>
      replaced(HeldKeys.prototype, 'has', (right) => {
        return function has(this: HeldKeys, key, candidates) {
          return this.view === candidates || right.call(this, key, candidates)
        }
      }),
  },
  {
    name: 'never-claims',
    says: 'A node never takes the keys that it owns from its peers.',
    breaks: 'every key is served after the faults',
    place: ['state-handover', 1],
    plant: () => replaced(Claims.prototype, 'ensure', () => () => undefined),
  },
  {
    name: 'forgets-last-counts',
    says: 'A rate-limit store does not remember the counts that it has seen.',
    breaks: 'a limited client stays limited',
    place: ['limits-swarm', 1],
    plant: () => replaced(LastCounts.prototype, 'record', () => () => undefined),
  },
  {
    name: 'hides-resets',
    says: 'The owner of a counter does not tell other callers that it was reset.',
    breaks: 'no hit counts twice or after its reset',
    place: ['limits-orderly', 1],
    plant: () => replaced(ResetNotices.prototype, 'add', () => () => undefined),
  },
]

export const churnBugs: BugSearch<ClusterResult> = {
  bugs: plantedChurnBugs,
  places: Object.fromEntries(plantedChurnBugs.map(({ name, place }) => [name, place])),
  elsewhere: 'topics-swarm',
  seedsMax: 50,
  run: (name, seed) => runCluster(scenarioOf(name), seed),
}

function deliverInstead(
  change: (delivery: Delivery, subscription: object) => Delivery[],
): () => void {
  return replaced(HandlerSubscription.prototype, 'deliver', (right) => {
    return function deliver(this: HandlerSubscription, delivery) {
      for (const one of change(delivery, this)) right.call(this, one)
    }
  })
}
