import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { requireNamespaces } from '../../tools/test-support/src/system-programs.ts'

const program = join(import.meta.dirname, '../src/capacity-trial.ts')

/** Runs in a separate network namespace, so that other traffic is not counted. */
function trial(...words: string[]): Promise<string> {
  const command = [process.execPath, '-C', 'nodosum-source', program, '--brief', ...words]
  const inside = ['sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...command]
  return new Promise((resolve) => {
    execFile('unshare', ['--map-root-user', '--net', '--', ...inside], (error, stdout, stderr) => {
      resolve(error === null ? stdout : `${stdout}${stderr}${error.message}`)
    })
  })
}

it('a cluster of ten processes matches the estimates of nodosum capacity', async () => {
  requireNamespaces('network')
  const output = await trial('10')
  expect(output).toMatch(/connections: calculated 9, measured 9, .*: ok/)
  expect(output).toMatch(/memoryMiB: .*: ok/)
  expect(output).toMatch(/bytesPerS: .*: ok/)
})
