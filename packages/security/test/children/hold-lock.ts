/** Acquires the lock file named on the command line, reports that, and holds it until killed. */
import { withFileLock } from '../../src/files/file-lock.ts'

const [, , path = ''] = process.argv
await withFileLock(path, 10_000, async () => {
  process.stdout.write('held\n')
  await new Promise(() => setInterval(() => {}, 60_000))
})
