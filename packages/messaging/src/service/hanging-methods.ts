import type { HealthProblem } from '@nodosum/kernel'
import type { Handlers } from '../receive/handlers.ts'

/** A few late handlers are ordinary, for example if their callers have short timeouts. */
const handlersMin = 10

/** Names the methods whose request handlers go on after their callers have given up. */
export function hangingMethods({ application, requests }: Handlers): HealthProblem[] {
  return [...requests.overdue()]
    .filter(([, count]) => count >= handlersMin)
    .map(([method, count]) => {
      const name = method === null ? application : `${application}/${method}`
      return {
        title: `Handlers of ${name} hang`,
        detail: `${count} handlers of ${name} are still running after their requests have timed out`,
        remedy:
          'Check what the handler waits for, and pass context.signal to it, so that it ends with its request.',
        subject: { kind: 'application', name: application },
      }
    })
}
