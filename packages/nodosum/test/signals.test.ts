import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { scratch } from '../../../tests/support/start-nodes.ts'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'

const patiently = { timeout: 120_000 }

async function start(mode: string) {
  requireAbilities('signals')
  const program = join(import.meta.dirname, './programs/signalled.ts')
  const child = spawn(process.execPath, [...packageFlags, program, scratch(), mode])
  const closed = once(child, 'close')
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await closed
  })
  const chunks: Buffer[] = []
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => chunks.push(chunk))
  const output = () => chunks.join('')
  const prints = (text: string) => expect.poll(output).toContain(text)
  await prints('working')
  return { child, closed, output, prints }
}

it("nodemon's signal drains the node, even if it arrives twice", patiently, async () => {
  const { child, closed, output, prints } = await start('plain')
  child.kill('SIGUSR2')
  await prints('drain began')
  child.kill('SIGUSR2')
  child.stdin.end()
  expect(await closed).toEqual([null, 'SIGUSR2'])
  expect(output()).toContain('work done')
})

it('a program keeps its own use of SIGUSR2, and Ctrl-C says that it waits', patiently, async () => {
  const { child, closed, output, prints } = await start('own listener')
  child.kill('SIGUSR2')
  await prints('logs reopened')
  expect(output()).not.toContain('drain began')
  child.kill('SIGINT')
  await prints('press Ctrl-C again')
  child.kill('SIGINT')
  expect(await closed).toEqual([null, 'SIGINT'])
})

it('the process ends after the deadline even if the node never closes', patiently, async () => {
  const { child, closed } = await start('stuck close')
  child.kill('SIGTERM')
  expect(await closed).toEqual([null, 'SIGTERM'])
})
