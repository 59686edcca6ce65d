import { type LogFields, silentLogger } from '@nodosum/kernel'
import { IdleWatch } from '@nodosum/kernel/internal'
import { type SimulatedScheduler, simulatedScheduler } from '@nodosum/testkit'
import type { SubscribeOptions } from '../../src/contracts/topic-calls.ts'
import type { Environment } from '../../src/environment/environment.ts'
import { BroadcastBudget } from '../../src/overload/broadcast-budget.ts'
import { HandlerSubscription, type TopicHandler } from '../../src/topics/handler-subscription.ts'
import { IteratorSubscription } from '../../src/topics/iterator-subscription.ts'
import type {
  BaseSubscription,
  SubscriptionOwner,
  SubscriptionTerms,
} from '../../src/topics/subscription.ts'
import type { Topic } from '../../src/topics/topic-table.ts'

/** Creates real subscriptions, and records what they report. */
export class FakeTopic implements SubscriptionOwner {
  readonly scheduler: SimulatedScheduler = simulatedScheduler()
  readonly budget: BroadcastBudget = new BroadcastBudget(64 * 1_048_576)
  readonly removed: BaseSubscription[] = []
  readonly errors: unknown[] = []
  readonly logged: LogFields[] = []
  readonly environment = {
    scheduler: this.scheduler,
    idleWatch: new IdleWatch(this.scheduler),
    tracing: null,
    logger: {
      ...silentLogger,
      warn: (fields: LogFields) => this.logged.push(fields),
      error: (fields: LogFields) => this.logged.push(fields),
    },
  } as unknown as Environment
  readonly topic = {
    name: 'priced',
    label: 'shop.priced',
    siblings: [],
    gaps: { failed: 0, back: 0, denied: 0 },
    stats: { handlerErrors: 0 },
    lastRejection: null,
    handlers: {
      failures: { called: () => undefined },
      failed: (_kind: string, _context: unknown, error: unknown) => this.errors.push(error),
    },
  } as unknown as Topic

  remove(subscription: BaseSubscription): void {
    this.removed.push(subscription)
  }

  iterate(signal?: AbortSignal): IteratorSubscription {
    return new IteratorSubscription(this, { signal } as SubscriptionTerms)
  }

  handle(handler: TopicHandler, onGap?: SubscribeOptions['onGap']): HandlerSubscription {
    return new HandlerSubscription(this, {} as SubscriptionTerms, handler, onGap)
  }
}
