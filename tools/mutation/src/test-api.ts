/**
 * Replaces `vitest` in the bundle. Vitest imports a test file again for each run, whereas the tests
 * collected here can be called any number of times.
 */
export { expect, expectTypeOf, vi } from 'vitest'

type Body = (...row: unknown[]) => unknown
type Declare = (title: string, ...optionsAndBody: unknown[]) => void
type WithEach = Declare & { each(rows: readonly unknown[]): Declare }

export interface Test {
  readonly title: string
  readonly body: Body
}

export const tests: Test[] = []
export const cleanups: Body[] = []

export const describe: WithEach = withEach(({ body }) => body())
export const it: WithEach = withEach((declared) => tests.push(declared))
export const test: WithEach = it

export function onTestFinished(cleanup: Body): void {
  cleanups.unshift(cleanup)
}

function withEach(add: (declared: Test) => unknown): WithEach {
  const each =
    (rows: readonly unknown[]): Declare =>
    (title, ...optionsAndBody) => {
      const body = optionsAndBody.find((value) => typeof value === 'function') as Body
      const calls = rows.every(Array.isArray) ? rows : rows.map((row) => [row])
      for (const args of calls) add({ title, body: () => body(...args) })
    }
  return Object.assign(each([[]]), { each })
}
