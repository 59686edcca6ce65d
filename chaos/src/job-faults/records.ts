import { join } from 'node:path'
import { z } from 'zod'
import type { Recorded } from '../shared-journal.ts'

/** The limit of the method `imports.page`. */
export const methodLimit = 4

export const Task = z.object({
  /** Has the form `<name>`, so that SQL finds it in the encoded payload. */
  name: z.string(),
  group: z.string().optional(),
  /** Overrides the limit of the method. */
  limit: z.number().optional(),
  orderingKey: z.string().optional(),
  /** How the first run ends. One that hangs ends only with its process. */
  firstRun: z.enum(['fails', 'postpones', 'hangs']).optional(),
  runMs: z.number().optional(),
  /** An event has its name as its id. */
  hasId: z.boolean().optional(),
})
export type Task = z.infer<typeof Task>

/** `page` and `image` belong to one application, and so share their groups. */
export type Method = 'page' | 'image' | 'payment' | 'mail'

export const subscribers = ['billing', 'search'] as const
export type Subscriber = (typeof subscribers)[number]

/** The file whose existence says that a job has used up its `firstRun`. */
export const markerOf = (directory: string, name: string): string =>
  join(directory, `${name.slice(1, -1)}.ran`)

/** The job that an event becomes for one subscriber. `firstRun` applies only to `billing`. */
export function jobOf({ name, orderingKey, firstRun }: Task, subscriber: Subscriber): Task {
  return {
    name: `${name} in ${subscriber}`,
    orderingKey: orderingKey && `${orderingKey} in ${subscriber}`,
    firstRun: subscriber === 'billing' ? firstRun : undefined,
  }
}

/** How the transaction around an `emit` ends. */
export type Ending = 'no transaction' | 'COMMIT' | 'ROLLBACK' | 'stays open'

export type Fact =
  | { readonly event: 'accepted'; readonly method: Method | Subscriber; readonly task: Task }
  | {
      readonly event: 'started'
      readonly task: Task
      readonly attempt: number
    }
  | {
      readonly event: 'ended'
      readonly name: string
      readonly outcome: 'done' | 'failed' | 'postponed'
    }
  /** The webhook has recorded its fact, and `runNow` has resolved with `answer`. */
  | {
      readonly event: 'woken'
      readonly name: string
      readonly answer: boolean
      readonly inTransaction: boolean
    }
  /** It is written just before the signal, in the name of the process. */
  | { readonly event: 'killed' }
  | { readonly event: 'database crashed' }

export type JobRecord = Recorded<Fact>

/** What the database knows about a job that was inserted, also if its `enqueue` has failed. */
export interface StoredJob {
  readonly name: string
  readonly wasInsertedAsClaimed: boolean
  /** The process that has claimed it last. */
  readonly holder: string | null
  readonly state: 'gone' | 'queued' | 'dead'
  /** Of a dead letter. */
  readonly attempts: number | null
}
