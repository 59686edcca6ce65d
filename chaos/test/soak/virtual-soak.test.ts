import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { checkVirtualGrowth } from '../../src/soak/virtual-checks.ts'

it('no table, timer or heap grows in a day on virtual time', async () => {
  // A process of its own keeps the test runner out of the measured heap.
  // It cannot use the build, because the virtual cluster imports source files.
  const args = [
    '-C',
    'nodosum-source',
    join(import.meta.dirname, '../../src/main.ts'),
    'soak',
    '--virtual',
  ]
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 280_000 }).catch(
    (error: Error & { stdout: string }) => expect.fail(`${error.message}\n${error.stdout}`),
  )
  expect(stdout).toContain('ok   tables that grow: none')
}, 300_000)

it('the checks fail on steady growth, but not on a warm-up or a spike', () => {
  const verdicts = (at: (hour: number) => number): boolean[] => {
    const samples = Array.from({ length: 24 }, (_, hour) => ({
      heapKib: 300 * at(hour),
      timers: at(hour),
      tables: { members: at(hour) },
    }))
    return checkVirtualGrowth(samples).map(({ isKept }) => isKept)
  }
  expect(verdicts((hour) => hour >> 1)).toEqual([false, false, false])
  expect(verdicts((hour) => (hour === 23 ? 500 : 10 * Math.min(hour, 5)))).toEqual([
    true,
    true,
    true,
  ])
})
