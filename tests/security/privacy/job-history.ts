import { expect } from 'vitest'
import { adminHandler, type Node } from '../../../packages/nodosum/src/index.ts'
import { canary, type Outputs } from './outputs.ts'

/**
 * Reads and changes jobs by their labels, as support staff with the payloads scope would. That proves that the
 * canaries are stored, and gives the logs a chance to quote the filters.
 */
export async function useJobHistory(
  node: Node,
  outputs: Outputs,
  isShared: boolean,
): Promise<void> {
  const handler = adminHandler(node, {
    authorize: () => ({ user: 'ada', scopes: ['jobs', 'payloads'] }),
  })
  const call = async (path: string, body?: object): Promise<string> => {
    const headers = { 'content-type': 'application/json', 'sec-fetch-site': 'same-origin' }
    const init = { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) }
    return await (await handler(new Request(`http://localhost/api/v1/${path}`, init))).text()
  }
  const [group, scheduleId, id] = [canary('group'), canary('scheduleId'), canary('jobId')]
  const kept = await call(`jobs?state=completed&previews=true&group=${group}`)
  for (const mark of [group, canary('payload'), ...(isShared ? [id] : [])])
    expect(kept).toContain(mark)
  expect(await call('job-groups')).toContain(group)
  if (isShared) await expect.poll(() => call(`job-search?id=${scheduleId}`)).toContain(scheduleId)
  if (isShared) expect(await call(`job-events?id=${id}event`)).toContain(`${id}event`)
  for (const [verb, body] of Object.entries({
    'cancel-all': { group, state: 'delayed' },
    'retry-all': { group, state: 'retrying' },
    purge: { group, scheduleId, id },
  })) {
    expect(await call(`queues/shop/${verb}`, body)).toContain('"count"')
    outputs.add(
      'errors of operators',
      await call(`queues/shop/${verb}`, { group: group.repeat(20) }),
    )
    outputs.add('errors of operators', await call(`queues/unknown/${verb}`, body))
  }
}
