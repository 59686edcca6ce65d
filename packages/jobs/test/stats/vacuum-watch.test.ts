import { type HealthProblem, NodosumError } from '@nodosum/kernel'
import { silentAudit } from '@nodosum/kernel/internal'
import { systemRandom } from '@nodosum/kernel/node'
import { expect, it, vi } from 'vitest'
import { sharedMemoryStore } from '../../../store/src/memory/memory-store.ts'
import { Outbox } from '../../src/engine/outbox.ts'
import { defaults } from '../fixtures.ts'
import { recordingLogger } from '../recording-logger.ts'
import { virtualTime } from '../virtual-time.ts'

const problem = { title: 'An old snapshot', detail: 'pid 7', remedy: 'End it.' }

async function watching() {
  const store = await sharedMemoryStore(30_000)(() => false).open()
  const checkVacuum = vi.fn(async (): Promise<HealthProblem | null> => problem)
  Object.assign(store.shared?.queues ?? {}, { checkVacuum })
  const { scheduler, advance } = virtualTime(0)
  const logger = recordingLogger()
  const outbox = new Outbox({
    ...{ store, scheduler, logger, self: 'a', options: defaults, audit: silentAudit },
    ...{ random: systemRandom(), deliver: vi.fn(), endingOf: vi.fn() },
    format: { describe: (summary) => summary, decode: (payload) => payload },
  })
  const healthAfter = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) await advance(1_000)
    return outbox.health()
  }
  return { checkVacuum, logger, healthAfter }
}

it('reports an old snapshot while it lasts, and logs it once', async () => {
  const { checkVacuum, logger, healthAfter } = await watching()
  expect(await healthAfter(70)).toMatchObject({ status: 'degraded', problems: [problem] })
  expect(checkVacuum).toHaveBeenCalledTimes(4)
  expect(logger.lines).toMatchObject([{ event: 'store.old_snapshot' }])
  checkVacuum.mockResolvedValue(null)
  expect((await healthAfter(16)).status).toBe('ok')
})

it('becomes healthy and stops asking when the check is denied', async () => {
  const { checkVacuum, healthAfter } = await watching()
  await healthAfter(20)
  checkVacuum.mockRejectedValue(new NodosumError('ERR_NODOSUM_CONFIG_INVALID', 'denied'))
  expect((await healthAfter(60)).status).toBe('ok')
  expect(checkVacuum).toHaveBeenCalledTimes(2)
})
