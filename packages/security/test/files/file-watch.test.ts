// @module-tag ci
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { systemScheduler } from '@nodosum/kernel/node'
import { expect, it, onTestFinished, vi } from 'vitest'
import { patienceMs, until } from '../../../../tools/test-support/src/patience.ts'
import { FileWatch, statFiles } from '../../src/files/file-watch.ts'
import { temporaryDirectory } from '../temporary-directory.ts'

async function watching(...files: string[]): Promise<() => number> {
  const watch = new FileWatch(systemScheduler())
  onTestFinished(() => watch.close())
  const changed = vi.fn()
  watch.onChange = changed
  await watch.follow(files)
  return () => changed.mock.calls.length
}

it('detects a file by polling if its directory is missing at first', async () => {
  const directory = join(await temporaryDirectory(), 'later')
  const changes = await watching(join(directory, 'file'))
  mkdirSync(directory)
  writeFileSync(join(directory, 'file'), 'one')
  await until(() => changes() === 1)
})

it('detects an in-place write behind a symbolic link to another directory', async () => {
  const [links, target] = [await temporaryDirectory(), join(await temporaryDirectory(), 'file')]
  writeFileSync(target, 'one')
  symlinkSync(target, join(links, 'link'))
  const changes = await watching(join(links, 'link'))
  writeFileSync(target, 'two')
  await until(() => changes() === 1)
})

it('reports consecutive writes as one change, and ignores other files', async () => {
  const directory = await temporaryDirectory()
  const files = ['one', 'two', 'three'].map((name) => join(directory, name))
  const changes = await watching(...files)
  writeFileSync(join(directory, 'other'), 'a')
  for (const file of files) writeFileSync(file, 'a')
  await until(() => changes() === 1)
  writeFileSync(join(directory, 'other'), 'b')
  writeFileSync(files[0] as string, 'b')
  await until(() => changes() > 1)
  expect(changes()).toBe(2)
})

it('reports a change made between an earlier statFiles and the start of watching', async () => {
  const files = [join(await temporaryDirectory(), 'file')]
  const since = await statFiles(files)
  writeFileSync(files[0] as string, 'one')
  const watch = new FileWatch(systemScheduler())
  onTestFinished(() => watch.close())
  const changed = vi.fn()
  watch.onChange = changed
  await watch.follow(files, since)
  await vi.waitFor(() => expect(changed).toHaveBeenCalledOnce(), patienceMs)
})
