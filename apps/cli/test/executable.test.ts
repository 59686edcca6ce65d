/** What only a process shows. without-port.test.ts has the other ways of connecting, and top.test.ts the terminal. */
import { once } from 'node:events'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { runExecutable, startNodosum } from './executable.ts'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startCluster(1)
})
afterAll(() => cluster[Symbol.asyncDispose]())

test.each([
  ['members', 0, /^shop-1 +alive/m, /^$/],
  ['check members --critical 3', 2, /^NODOSUM CRITICAL/, /^$/],
  ['member', 64, /^$/, /Did you mean members\?/],
])('with an admin port, "%s" exits by itself with %i', async (line, code, stdout, stderr) => {
  expect(await runExecutable(line.split(' '), { NODOSUM_URL: cluster.url })).toEqual({
    code,
    stdout: expect.stringMatching(stdout),
    stderr: expect.stringMatching(stderr),
  })
})

test('colours the output to a pipe only with FORCE_COLOR', async () => {
  const members = async (FORCE_COLOR?: string): Promise<string> => {
    const env = { NODOSUM_URL: cluster.url, NO_COLOR: undefined, FORCE_COLOR }
    return (await runExecutable(['members'], env)).stdout
  }
  expect(await members()).toContain(' alive ')
  expect(await members('1')).toContain(' \x1b[32malive\x1b[39m ')
})

test('Ctrl-C ends a command that follows the cluster', async () => {
  requireAbilities('signals')
  const top = startNodosum(['top', '--json', '--url', cluster.url])
  onTestFinished(() => void top.kill('SIGKILL'))
  await expect.poll(top.jsonLines).not.toEqual([])
  top.kill('SIGINT')
  expect(await once(top, 'exit')).toEqual([null, 'SIGINT'])
})
