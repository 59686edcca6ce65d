/** Jobs of `job()`. Each check brings its own handler. */
import { contract, type JobContext, job } from 'nodosum'
import { z } from 'zod'
import { type Library, workspaceLibrary } from './libraries.ts'

const task = () =>
  job({ payload: z.string(), result: z.unknown(), progress: z.number(), redeliveryMinMs: 20 })
/** `controlled` belongs to the check that pauses it and changes all of its jobs. */
export const tasks = contract('tasks', {
  run: task(),
  controlled: task(),
  brief: job({
    payload: z.string(),
    result: z.unknown(),
    progress: z.number(),
    expectedDurationMs: 200,
  }),
})

type Handler = (context: JobContext<number>, worker: string) => unknown

/** The handlers of one cluster. */
export class Tasks {
  readonly #handlers: Handler[] = []

  /** Returns the payload of a job that runs this handler. */
  payloadFor(handler: Handler): string {
    return String(this.#handlers.push(handler) - 1)
  }

  implement(library: Library, node: string) {
    if (library !== workspaceLibrary) return []
    const run = (payload: string, context: JobContext<number>) =>
      (this.#handlers[Number(payload)] as Handler)(context, node)
    return [tasks.implement({ run, controlled: run, brief: run })]
  }
}
