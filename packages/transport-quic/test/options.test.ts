import { isNodosumError } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import { parseQuicOptions, type QuicOptions, quicOptions } from '../src/options.ts'

function refusal(input: QuicOptions): string {
  try {
    parseQuicOptions(input)
    return ''
  } catch (error) {
    if (isNodosumError(error, 'ERR_NODOSUM_CONFIG_INVALID')) return error.message
    throw error
  }
}

describe('QUIC options', () => {
  it('have the documented defaults', () => {
    expect(parseQuicOptions()).toMatchObject({
      packetBytes: 'auto',
      connectionsMax: 1_024,
      halfOpenMax: 256,
      acceptsPerSecond: 60,
      acceptBurst: 200,
      streamsMax: 1_024,
      streamBufferBytes: 1_048_576,
      streamBufferBytesMax: 134_217_728,
      streamWindowBytes: 4_194_304,
    })
  })

  it('reject numbers that would make the engine abort the process', () => {
    for (const { path } of quicOptions.reference()) {
      for (const wrong of [-1, 2 ** 62, 2 ** 53, 0.5, Number.NaN, Number.POSITIVE_INFINITY, '7']) {
        const message = refusal({ [path]: wrong })
        expect(message, `${path}: ${wrong}`).toContain(path)
      }
    }
    expect(quicOptions.reference()).toHaveLength(27)
  })

  it('accept packet sizes from the safe size up to the engine maximum', () => {
    expect([1_200, 16_383, 'auto' as const].map((packetBytes) => refusal({ packetBytes }))).toEqual(
      ['', '', ''],
    )
    expect(refusal({ packetBytes: 1_199 })).toContain('packetBytes')
    expect(refusal({ packetBytes: 16_384 })).toContain('packetBytes')
  })

  it('require that one lost ping cannot close an idle connection', () => {
    expect(refusal({ idleTimeoutMs: 2_000, keepAliveMs: 1_000 })).toBe('')
    expect(refusal({ idleTimeoutMs: 2_000, keepAliveMs: 1_001 })).toContain(
      'layers.quic.keepAliveMs (1001) must be at most half of layers.quic.idleTimeoutMs (2000)',
    )
  })

  it('require the hard buffer limit of a stream to exceed the soft one', () => {
    const equal = { streamBufferBytes: 1_048_576, streamBufferBytesMax: 1_048_576 }
    expect(refusal(equal)).toContain(
      'streamBufferBytesMax (1048576) must exceed layers.quic.streamBufferBytes',
    )
    expect(refusal({ ...equal, streamBufferBytesMax: 1_048_577 })).toBe('')
  })
})
