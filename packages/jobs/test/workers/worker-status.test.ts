import type { Directory } from '@nodosum/messaging'
import { expect, it } from 'vitest'
import type { JobChannel } from '../../src/workers/job-channel.ts'
import { workerStatus } from '../../src/workers/worker-status.ts'

it.each([true, false])('assumes a worker only beside processes outside the cluster: %s', (has) => {
  const directory = { candidates: () => [], hasOutsiders: () => has } as unknown as Directory
  const status = workerStatus(directory, {} as JobChannel, () => [])
  expect(status.hasWorker('mail')).toBe(has)
})
