import type { JobOverview } from '@nodosum/admin/internal'
import { expect, it } from 'vitest'
import type { ApplicationJobs } from '../../src/live/jobs.ts'
import { waitCauses } from '../../src/summaries/wait-causes.ts'
import { overviewOf } from '../recorded-jobs.ts'

const free = [null, null, null]
const full = ['slots', 'slots', 'slots']

it.each<[string, Partial<ApplicationJobs>, Partial<JobOverview>?]>([
  ['No cause is known.', {}],
  [
    'No cause is known. 2 of 3 workers can take no more jobs.',
    { limits: ['slots', 'slots', null] },
  ],
  ['No cause is known. The slots of 1 worker are unknown.', { limits: [null, null] }],
  ['No cause is known. The pauses could not be read.', {}, { paused: null }],
  [
    'No cause is known. Workers outside the cluster were not asked.',
    { workers: 0, limits: [] },
    { outsiders: ['worker'] },
  ],
  [
    "10 jobs wait for their group's limit.",
    { heldBy: { group: 10, orderingKey: 0 }, limits: full },
  ],
  [
    '1 job waits behind an earlier job with the same orderingKey. No cause is known for the other 9.',
    { heldBy: { group: 0, orderingKey: 1 } },
  ],
  [
    "None of its 3 workers has a free slot. The limit is handlerConcurrencyMax. 4 jobs wait for their group's limit.",
    { heldBy: { group: 4, orderingKey: 0 }, limits: full },
  ],
  [
    'It is at its clusterConcurrencyMax or its clusterRate.',
    { limits: [null, 'cluster-limits', null] },
  ],
  [
    'The queue is paused. No node accepts its jobs.',
    { workers: 0, limits: [] },
    { paused: [{ application: 'mail' }] },
  ],
  [
    'mail/digest is paused. No other cause is known.',
    {},
    { paused: [{ application: 'mail', method: 'digest' }, { application: 'photos' }] },
  ],
])('says "%s"', (text, jobs, rest = {}) => {
  const overview = { ...overviewOf({ waiting: 10 }, { limits: free, ...jobs }), ...rest }
  const causes = overview.applications.flatMap((one) => waitCauses(one, overview))
  expect(causes.join(' ').replaceAll('\u00a0', ' ')).toBe(text)
})
