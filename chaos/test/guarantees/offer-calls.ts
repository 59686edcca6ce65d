import { vi } from 'vitest'
import { codeOf, type Scene } from './scene.ts'

export interface Outcome {
  readonly id: string
  /** Null if the call succeeded. */
  readonly code: string | null
}

/**
 * Makes calls at a fixed rate, whether or not they are answered, and fast-forwards the clock between them.
 * Each step waits for a round trip to the receiver, so the speed of the machine changes no outcome.
 */
export async function offerCalls(
  scene: Scene,
  { count, everyMs }: { readonly count: number; readonly everyMs: number },
  call: (id: string) => Promise<unknown>,
): Promise<Outcome[]> {
  const outcomes: Outcome[] = []
  // Another application, so that the load does not delay it. A denial is a round trip too.
  const roundTrip = () => scene.node.application('vault').request(scene.to, null).catch(codeOf)
  for (let step = 0; outcomes.length < count; step++) {
    if (step < count) {
      const id = scene.newId()
      call(id).then(
        () => outcomes.push({ id, code: null }),
        (error: unknown) => outcomes.push({ id, code: codeOf(error) ?? String(error) }),
      )
    }
    await roundTrip()
    vi.advanceTimersByTime(everyMs)
  }
  return outcomes
}
