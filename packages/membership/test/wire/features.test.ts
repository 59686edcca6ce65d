import { expect, it } from 'vitest'
import { declaredFacts, declaresDisk, encodeExtension } from '../../src/wire/features.ts'

const declaredProcess = (extension: Uint8Array) => declaredFacts(extension).process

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

it.each([{ startedMs: 1_800_000_000_000 }, { process: { host: 'web', pid: 7 }, startedMs: 5 }])(
  'encodes the start after what the last release reads: %j',
  (facts) => {
    const [extension, without] = [facts, { ...facts, startedMs: undefined }].map(encodeExtension)
    expect(declaredFacts(extension as Uint8Array)).toEqual(facts)
    expect(extension?.subarray(0, without?.length)).toEqual(without)
  },
)
