/** The handlers of a process, which execute each job and record it. */
import type { Implementation, MessageContext } from 'nodosum'
import type { StackChecker } from './stack-checker.ts'
import { desk, shop } from './stack-contracts.ts'
import type { Answer, Job, StackProcess } from './stack-records.ts'

/** Message-only applications, whose counters the checker can predict exactly. */
export const messageApplications: readonly string[] = ['mail', 'shop']
/** The untyped application with requests only. */
export const requestApplication = 'ask'

type Handler<Result> = (payload: unknown, context: MessageContext) => Result | Promise<Result>

/** Returns the applications that a node starts with. */
export function typedApplications(checker: StackChecker, process: StackProcess): Implementation[] {
  return [
    shop.implement({ placed: messageHandler(checker, process) }),
    desk.implement({
      keeper: handler('request', checker, process),
      async *feed({ items }) {
        for (let item = 0; item < items; item += 1) {
          if (item % 4 === 3) await process.wait(10)
          yield item
        }
      },
    }),
  ]
}

/** Adds the untyped applications to a node that has joined. */
export function registerHandlers(checker: StackChecker, process: StackProcess): void {
  const { node } = process
  node.application('mail').onMessage(messageHandler(checker, process))
  node.application(requestApplication).onRequest(handler('request', checker, process))
  node.on('undelivered', (told) => checker.undelivered(process, told))
}

function messageHandler(checker: StackChecker, process: StackProcess): Handler<void> {
  const handle = handler('message', checker, process)
  return (payload, context) => {
    const done = handle(payload, context)
    return done instanceof Promise ? done.then(() => undefined) : undefined
  }
}

function handler(
  kind: 'message' | 'request',
  checker: StackChecker,
  process: StackProcess,
): Handler<Answer> {
  return (payload, context) => {
    const { id, work, fails } = jobOf(payload)
    const { from, application, lane, messageId, key } = context
    const handling = checker.started(process, id, { kind, from, application, lane, messageId, key })
    const end = (): Answer => {
      handling.ended(fails === 1 ? 'threw' : 'done')
      if (fails === 1) throw new Error(`${id} failed on purpose`)
      return { id, messageId }
    }
    if (work === 0) return end()
    context.signal.addEventListener('abort', handling.aborted)
    return process.wait(work).then(end)
  }
}

/** Decodes a job from plain data or from bytes. */
function jobOf(payload: unknown): Job {
  if (payload instanceof Uint8Array) return JSON.parse(Buffer.from(payload).toString()) as Job
  return payload as Job
}
