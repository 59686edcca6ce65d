import { describe, expect, it } from 'vitest'
import { deadLettersSummary, letterErrorText } from '../../src/summaries/dead-letters.ts'

const row = {
  ...{ errorId: 'a', application: 'mail', method: 'send', reason: 'ERR_NODOSUM_REMOTE_ERROR' },
  ...{ text: 'unknown user', count: 7, isAtLeast: false, latestMs: 1 },
}
const seven = { errors: [row], count: 7, isAtLeast: false, silent: {} }

describe('dead letters', () => {
  it('are counted in a sentence that names what is missing', () => {
    expect(deadLettersSummary(seven)).toBe(
      'Seven dead letters are waiting to be replayed or deleted.',
    )
    expect(deadLettersSummary({ ...seven, isAtLeast: true })).toMatch(/^At least seven/)
    expect(deadLettersSummary({ ...seven, count: 9 })).toMatch(/omit two with rarer errors/)
    const silent = { 'shop-2': 'it does not answer' }
    const none = deadLettersSummary({ ...seven, errors: [], count: 0, silent })
    expect(none).toMatch(/^It is unknown .* Excludes shop-2 \(it does not answer\)\.$/)
  })

  it('stand for any error if their texts are hidden', () => {
    expect(letterErrorText(row)).toBe('unknown user')
    expect(letterErrorText({ ...row, text: null })).toMatch(/^Any error with the code ERR_/)
  })
})
