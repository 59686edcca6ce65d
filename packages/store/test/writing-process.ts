/**
 * Appends messages as fast as possible, 64 at a time, and journals the id of each confirmed one until it is
 * killed: `writing-process.ts <store> <journal> <name>`.
 */
import { appendFileSync } from 'node:fs'
import { openSqliteStore } from '@nodosum/store'

const [, , path = '', journal = '', name = ''] = process.argv
const store = await openSqliteStore(path)
const payload = new Uint8Array(128)
let count = 0

async function write(): Promise<void> {
  for (;;) {
    count += 1
    const id = `${name}-${count}`
    const times = { acceptedMs: 1, expiresMs: 2, dueMs: 3 }
    await store.append({ id, application: 'shop', envelope: '', payload, attempts: 0, ...times })
    // Write synchronously, so that the entry survives a kill.
    appendFileSync(journal, `${id}\n`)
  }
}
await Promise.all(Array.from({ length: 64 }, write))
