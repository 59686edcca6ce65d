import { expect, it } from 'vitest'
import { declaredProcess, declaresDisk, encodeExtension } from '../../src/wire/features.ts'

it('encodes the disk and the process', () => {
  const extension = encodeExtension({ hasDisk: true, process: { host: 'web', pid: 7 } })
  expect([...extension]).toEqual([4, 7, 3, 119, 101, 98])
  expect([declaresDisk(extension), declaredProcess(extension)]).toEqual([
    true,
    { host: 'web', pid: 7 },
  ])
  expect([...encodeExtension({ hasDisk: false })]).toEqual([0])
})

it('ignores the other flags that the last release sets', () => {
  expect([5, 3].map((flags) => declaresDisk(Uint8Array.of(flags)))).toEqual([true, false])
})

it.each([[[]], [[1]], [[1, 7, 9, 119]]])('reads nothing from the extension %j', (bytes) => {
  const extension = Uint8Array.from(bytes)
  expect([declaresDisk(extension), declaredProcess(extension)]).toEqual([false, undefined])
})

it('keeps control characters out of a host name', () => {
  expect(declaredProcess(Uint8Array.of(1, 7, 2, 27, 99))?.host).toBe('_c')
})
