// @module-tag ci
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { runVitest } from '../src/run-vitest.ts'
import { fixtureTree } from './fixture-tree.ts'

const hang = 'await new Promise(() => {})'
const settled = JSON.stringify(join(import.meta.dirname, '../../test-support/src/settled.ts'))

/** Runs one real test file per entry. Each counts its runs, and knows whether this is the first. */
async function run(bodies: Record<string, string>, reruns = true) {
  const output = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  onTestFinished(() => output.mockRestore())
  const files = Object.entries(bodies).map(([name, body]) => [
    `${name}.test.ts`,
    `import { appendFileSync, existsSync } from 'node:fs'
    const isFirst = !existsSync('${name}')
    appendFileSync('${name}', '.')
    ${body}`,
  ])
  const { root } = fixtureTree(Object.fromEntries(files))
  const outcome = await runVitest({
    cwd: root,
    flags: ['--globals', '--testTimeout=60000'],
    reruns,
  })
  const runs = Object.keys(bodies).map((name) => readFileSync(join(root, name)).length)
  return { ...outcome, runs }
}

const timesOutOnce = `it('waits', async () => { if (isFirst) ${hang} }, isFirst ? 1 : 60000)`

it('a file that timed out or did not settle runs once more, and is named as flaky', async () => {
  const { notes, ...outcome } = await run({
    starved: timesOutOnce,
    unsettled: `import { settled } from ${settled}
      it('sends', () => settled(isFirst ? [{ id: 'a', members: () => [] }] : [], { timeoutMs: 1 }))`,
  })
  expect(outcome).toEqual({ passed: 2, failed: 0, runs: [2, 2] })
  expect(notes?.toSorted()).toEqual([
    'flaky: starved.test.ts > waits: Test timed out in 1ms.',
    expect.stringContaining('flaky: unsettled.test.ts > sends: the cluster did not settle'),
  ])
})

it('nothing that could be a loss runs again, and a second timeout fails', async () => {
  const outcome = await run({
    wrong: `${timesOutOnce}; it('counts', () => expect(isFirst).toBe(false))`,
    polled: "it('polls', () => expect.poll(() => isFirst, { timeout: 1 }).toBe(false))",
    awaited: timesOutOnce.replace('waits', 'awaits a job'),
    always: `it('hangs', async () => ${hang}, 1)`,
  })
  expect(outcome).toMatchObject({ passed: 0, failed: 5, runs: [1, 1, 1, 2] })
  expect(outcome.notes?.join()).not.toContain('flaky')
})

it('a rerun does not hide an error outside of the tests', async () => {
  const stray = "if (isFirst) Promise.reject(new Error('stray'))"
  const { failed, notes } = await run({ starved: `${stray}; ${timesOutOnce}` })
  expect([failed, notes?.[0]]).toEqual([1, 'stray'])
})

it('outside of CI nothing runs again, and failed imports and hooks count', async () => {
  const hook = "describe('a', () => { it('b', () => {}); afterAll(() => expect(1).toBe(2)) })"
  const outcome = await run({ starved: timesOutOnce, hook, broken: 'throw new Error()' }, false)
  expect(outcome).toMatchObject({ passed: 1, failed: 3, runs: [1, 1, 1] })
})
