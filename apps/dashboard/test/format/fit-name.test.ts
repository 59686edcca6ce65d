import { expect, it } from 'vitest'
import { fitName } from '../../src/format/fit-name.ts'

it.each([
  ['shop-1', 2, ['shop-1']],
  ['node-0123456789ab', 2, ['node-', '0123456789ab']],
  ['abcdefghijklmnop', 2, ['abcdefghijkl', 'mnop']],
  ['checkout-worker-7d9f8b6c5d-x2k9p', 2, ['checkout-wor', '…b6c5d-x2k9p']],
  ['checkout-worker-7d9f8b6c5d-x2k9p', 1, ['…b6c5d-x2k9p']],
] as const)('fits %s into %i lines of 12 characters', (name, linesMax, lines) => {
  expect(fitName(name, ({ length }) => length <= 12, linesMax)).toEqual(lines)
})
