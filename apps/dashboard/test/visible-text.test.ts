import { expect, it } from 'vitest'
import { isTyped, realText } from '../src/parts/visible-text.ts'

it('accepts a name as it is shown, but not without its control characters', () => {
  expect(isTyped('acme\u202e\n', String.raw`acme\u202e\n`)).toBe(true)
  expect(isTyped('acme\u202e\n', 'acme')).toBe(false)
})

it('reads the escapes of control characters in a filter, and no other backslash', () => {
  expect(realText(String.raw`acme\u202e`)).toBe('acme\u202e')
  expect(realText(String.raw`CORP\tom\u0041`)).toBe(String.raw`CORP\tom\u0041`)
})
