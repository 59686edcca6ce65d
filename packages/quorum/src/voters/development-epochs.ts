/**
 * In the development profile, all nodes get their credentials from one directory, as did every earlier lock
 * holder. A record of epochs in that directory can therefore prove that the cluster had no earlier voters.
 */
import { existsSync } from 'node:fs'
import { mkdir, readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

const recordName = 'voter-epochs'

/** Creates the epoch record, unless the directory already has credentials. Call it before creating them. */
export async function startEpochRecord(directory: string): Promise<void> {
  if (existsSync(join(directory, 'ca.pem'))) return
  // Ignore errors: an unusable directory is reported when the credentials are created.
  await mkdir(join(directory, recordName), { recursive: true, mode: 0o700 }).catch(() => undefined)
}

/** Records the epoch, and returns whether it is the only one. Rejects if the directory has no record. */
export async function isFirstDevelopmentEpoch(directory: string, epoch: number): Promise<boolean> {
  const record = join(directory, recordName)
  const name = String(epoch)
  if ((await readdir(record)).length === 0) await writeFile(join(record, name), '', { mode: 0o600 })
  // Read again: a concurrent bootstrap may have found the record empty as well.
  return (await readdir(record)).join() === name
}
