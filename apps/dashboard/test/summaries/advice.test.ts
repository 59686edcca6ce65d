import { describe, expect, it } from 'vitest'
import { hrefOf } from '../../src/summaries/advice.ts'

describe('advice', () => {
  it('links only to safe URLs', () => {
    expect(hrefOf('javascript:alert(1)')).toBeNull()
    expect(hrefOf('data:text/html,x')).toBeNull()
    expect(hrefOf(null)).toBeNull()
    expect(hrefOf('runbooks/failed.html')).toBe('runbooks/failed.html')
  })
})
