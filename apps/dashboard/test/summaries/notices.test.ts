import { describe, expect, it } from 'vitest'
import { showUtc } from '../../src/format/times.ts'
import { connectionNotice, silenceNotice } from '../../src/summaries/notices.ts'
import { recordCluster } from '../recorded-cluster.ts'

const { report } = recordCluster('well', 6)
const fresh = { isOpen: true, ageS: 1, retryInS: null }

showUtc(true)

describe('notices', () => {
  it('are absent while the data is complete and fresh', () => {
    expect(silenceNotice(report)).toBeNull()
    expect(connectionNotice(report, fresh)).toBeNull()
  })

  it('name the nodes that did not respond', () => {
    const notice = silenceNotice(recordCluster('partial', 6).report)
    expect(notice?.title).toBe('shop-4 did not respond in time.')
    expect(notice?.text).toContain('totals exclude it')
  })

  it('show the age of the data and the time of the next attempt', () => {
    expect(connectionNotice(report, { ...fresh, ageS: 18 })?.title).toContain('18\u00a0s old')
    const gone = connectionNotice(report, { isOpen: false, ageS: 2, retryInS: 4 })
    expect(gone?.title).toBe('Lost the connection to shop-1.')
    expect(gone?.text).toBe('Showing data from 03:12:41 UTC. Reconnecting in 4\u00a0s.')
  })
})
