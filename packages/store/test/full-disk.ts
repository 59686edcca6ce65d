/**
 * Runs a store on a small private file system, fills it, frees space again, and prints the results. Run it
 * under `unshare` with a private mount namespace: `full-disk.ts <directory>`.
 */
import { execFileSync } from 'node:child_process'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openSqliteStore } from '@nodosum/store'
import { message } from '../src/conformance/messages.ts'

const [, , directory = ''] = process.argv
execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'none', directory])
writeFileSync(join(directory, 'filling'), new Uint8Array(2 << 20))
const path = join(directory, 'messages.db')
const store = await openSqliteStore(path)
const confirmed: string[] = []
let code = ''
while (code === '') {
  const id = `id ${confirmed.length}`
  await store.append({ ...message(id), payload: new Uint8Array(10_000) }).then(
    () => confirmed.push(id),
    (error: { code: string }) => {
      code = error.code
    },
  )
}
rmSync(join(directory, 'filling'))
const after = await store.append(message('after')).then(() => 'taken', String)
await store.close()
const again = await openSqliteStore(path)
const wanted = { nowMs: 10_000, untilMs: 20_000, limit: 10_000, bytesMax: 1e9 }
const kept = new Set((await again.claimForHandoff(wanted)).map(({ id }) => id))
const missing = confirmed.filter((id) => !kept.has(id))
await again.close()
process.stdout.write(JSON.stringify({ code, confirmed: confirmed.length, missing, after }))
