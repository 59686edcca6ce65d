import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { BackgroundProgram } from '../src/background-program.ts'

describe.each([
  ['was started early', true],
  ['was not started', false],
])('a background program that %s', (_, isStarted) => {
  it.each([
    [0, { passed: 1, failed: 0 }],
    [3, { passed: 0, failed: 1 }],
  ])('prints its output once, and counts exit code %i', async (code, counts) => {
    const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
    onTestFinished(() => write.mockRestore())
    const script = `console.log('done'); process.exitCode = ${code}`
    const program = new BackgroundProgram(process.execPath, ['--eval', script])
    if (isStarted) program.start()
    expect(await program.finish()).toEqual(counts)
    expect(write.mock.calls.map(([chunk]) => String(chunk)).join('')).toBe('done\n')
  })
})
