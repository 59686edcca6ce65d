import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { expect, it, onTestFinished } from 'vitest'
import { ShopDatabase } from '../src/shop-database.ts'

const otherProcess = `
  const { parentPort, workerData } = require('node:worker_threads')
  const database = new (require('node:sqlite').DatabaseSync)(workerData)
  database.exec('PRAGMA busy_timeout = 5000; BEGIN IMMEDIATE')
  parentPort.postMessage('locked')
  setTimeout(() => database.close(), 300)
`

it('the database opens while another process is creating it', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'bazaar-start-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  const file = join(directory, 'shop.db')
  const worker = new Worker(otherProcess, { eval: true, workerData: file })
  const exited = once(worker, 'exit')
  await once(worker, 'message')
  const database = new ShopDatabase(file)
  expect(database.stock().size).toBe(0)
  database.close()
  await exited
})
