import { expect, it } from 'vitest'
import { runFuzz } from '../../src/fuzz/run-fuzz.ts'

const options = { seed: 1, inputsMax: 1_000 }
const module = new URL('./planted-bugs.ts', import.meta.url).href

it('every parser survives mutated input, and both accepts and rejects at least 5 % of it', async () => {
  const { stats, failure } = await runFuzz(options)
  expect(failure && { ...failure, input: failure.input.toString('hex') }).toBeNull()
  expect(Object.keys(stats)).toHaveLength(23)
  for (const [name, { accepted, rejected }] of Object.entries(stats)) {
    expect(Math.min(accepted, rejected), name).toBeGreaterThanOrEqual(50)
  }
})

it.each([
  ['exception', 'SyntaxError', {}],
  ['wrong code', 'out of bounds', {}],
  ['allocation', 'MiB; limit', {}],
  ['endless loop', 'did not return', { hangCpuMs: 300 }],
])(
  'finds a planted %s and reports its input',
  async (target, problem, limits) => {
    const { failure } = await runFuzz({ ...options, ...limits, module, target })
    expect(failure).toMatchObject({ target, problem: expect.stringContaining(problem) })
    expect(failure?.input[1]).toBe(0xff)
  },
  60_000,
)
