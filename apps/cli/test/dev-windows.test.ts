// @module-tag ci
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { commandLine } from './executable.ts'

const app = `
  import { spawn } from 'node:child_process'
  import { createNode } from 'nodosum'
  await createNode({ cluster: 'shop' })
  const child = process.argv.includes('parent') ? spawn('sleep', ['100']) : process
  process.on('SIGUSR2', () => { throw new Error('a crash') })
  console.log('running as', process.pid, child.pid)`

/** Ends a tree of processes, as `taskkill /pid PID /t /f` does. */
const taskkill = `#!/bin/sh
  end() { children=$(cat /proc/$1/task/*/children); kill -9 $1; for child in $children; do end $child; done; }
  [ "$1 $3 $4" = '/pid /t /f' ] && end $2`

function isRunning(pid: number): boolean {
  try {
    return !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ')
  } catch {
    return false
  }
}

function devOnWindows(program: string, words: readonly string[]) {
  requireAbilities('signals', 'facts in /proc')
  const cwd = mkdtempSync(join(tmpdir(), 'nodosum-dev-windows-'))
  symlinkSync(join(import.meta.dirname, '../node_modules'), join(cwd, 'node_modules'))
  writeFileSync(join(cwd, 'package.json'), '{}')
  writeFileSync(join(cwd, 'app.mjs'), program)
  writeFileSync(join(cwd, 'taskkill'), taskkill, { mode: 0o755 })
  writeFileSync(join(cwd, 'runner'), `#!/bin/sh\n"${process.execPath}" "$@"; exit`, { mode: 0o755 })
  const standIn = `--import=${new URL('programs/as-windows.ts', import.meta.url)}`
  const env = { PATH: cwd + delimiter + process.env.PATH, comspec: '/bin/sh', NO_COLOR: '1' }
  const argv = [standIn, ...commandLine.slice(1), 'dev', '-n', '1', ...words]
  const child = spawn(process.execPath, argv, { cwd, env })
  const closed = once(child, 'close')
  let text = ''
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => {
      text += chunk
    })
  /** The pids of each start: the program's, and its child's. */
  const starts = (): number[][] =>
    [...text.matchAll(/running as (\d+) (\d+)/g)].map((found) => found.slice(1).map(Number))
  onTestFinished(async () => {
    child.stdin.write('quit\n')
    await closed
    for (const pid of starts().flat().filter(isRunning)) process.kill(pid, 'SIGKILL')
    rmSync(cwd, { recursive: true, force: true })
  })
  return { stdin: child.stdin, text: () => text, starts }
}

test('on Windows, a copy that the CLI kills ends with its children, and restarts', async () => {
  const dev = devOnWindows(app, ['runner', 'app.mjs', 'parent'])
  await expect.poll(dev.starts).toHaveLength(1)
  dev.stdin.write('kill 1\n')
  await expect.poll(() => dev.starts()[0]?.filter(isRunning)).toEqual([])
  await expect.poll(dev.starts).toHaveLength(2)
})

test('on Windows, a script restarts after a kill from another terminal, but not after a crash', async () => {
  const dev = devOnWindows(app, ['app.mjs'])
  await expect.poll(dev.text).toContain('formed a cluster')
  await expect.poll(dev.starts).toHaveLength(1)
  process.kill(dev.starts()[0]?.[0] as number, 'SIGKILL')
  await expect.poll(dev.starts).toHaveLength(2)
  process.kill(dev.starts()[1]?.[0] as number, 'SIGUSR2')
  await expect.poll(dev.text).toContain('app-1 exited (exit code 1); change a file')
  expect(dev.text().match(/restarts in/g)).toHaveLength(1)
})

test('on Windows, a syntax error is not restarted', async () => {
  const dev = devOnWindows('const = 1', ['app.mjs'])
  await expect.poll(dev.text).toContain('app-1 exited (exit code 1); change a file')
  expect(dev.text()).not.toContain('restarts in')
})
