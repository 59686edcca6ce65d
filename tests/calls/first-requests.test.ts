import { once } from 'node:events'
import { contract, generateSecret, request } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { settled } from '../../tools/test-support/src/settled.ts'
import { startNode, until } from '../support/start-nodes.ts'

it("cancelling a lane's first request ends its handler, and spares the next request", async () => {
  const apps = Array.from({ length: 10 }, (_, index) =>
    contract(`app-${index}`, { work: request({ input: z.boolean(), output: z.null() }) }),
  )
  let running = 0
  const work = async (hangs: boolean, { signal }: { signal: AbortSignal }) => {
    running += 1
    if (hangs && !signal.aborted) await once(signal, 'abort')
    running -= 1
    return null
  }
  const options = { secret: generateSecret(), listen: { host: '127.0.0.1', port: 0 } }
  const worker = await startNode({
    ...options,
    join: { alone: true },
    applications: apps.map((app) => app.implement({ work })),
  })
  const web = await startNode({
    ...options,
    discovery: { seeds: [`127.0.0.1:${worker.address.port}`] },
  })
  await settled([worker, web])
  // The session must be open, or the requests would be cancelled before they are sent.
  await web.request((apps.pop() as (typeof apps)[number]).work, false)
  const outcomes = apps.flatMap((app) => {
    const visitor = new AbortController()
    const calls = [
      web.request(app.work, true, { signal: visitor.signal, timeoutMs: 600_000 }),
      web.request(app.work, false, { timeoutMs: 60_000 }),
    ]
    visitor.abort()
    return calls.map((call) => call.catch(({ code }) => code))
  })
  expect(await Promise.all(outcomes)).toEqual(apps.flatMap(() => ['ERR_NODOSUM_CANCELLED', null]))
  // A lane's requests start in order, so each cancelled one has started or never will.
  await until(() => running === 0)
})
