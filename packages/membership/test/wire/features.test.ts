import { expect, it } from 'vitest'
import { declaredDisk, declaredProcess, encodeExtension } from '../../src/wire/features.ts'

it('encodes the disk and the process after the flag of earlier releases', () => {
  const extension = encodeExtension({ hasDisk: true, process: { host: 'web', pid: 7 } })
  expect([...extension]).toEqual([5, 7, 3, 119, 101, 98])
  expect([declaredDisk(extension), declaredProcess(extension)]).toEqual([
    true,
    { host: 'web', pid: 7 },
  ])
  expect(declaredDisk(encodeExtension({ hasDisk: false }))).toBe(false)
})

it.each([[[]], [[1]], [[1, 7, 9, 119]]])('reads nothing from the extension %j', (bytes) => {
  const extension = Uint8Array.from(bytes)
  expect([declaredDisk(extension), declaredProcess(extension)]).toEqual([undefined, undefined])
})

it('keeps control characters out of a host name', () => {
  expect(declaredProcess(Uint8Array.of(1, 7, 2, 27, 99))?.host).toBe('_c')
})
