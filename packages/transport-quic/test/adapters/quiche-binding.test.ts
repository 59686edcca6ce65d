import { isNodosumError, type NodosumError } from '@nodosum/kernel'
import { afterAll, describe, expect, it } from 'vitest'
import { requireAbilities } from '../../../../tools/test-support/src/system-programs.ts'
import { makeCertificates } from '../../../transport/test/certificates.ts'
import { type EngineSettings, loadEngine } from '../../src/adapters/quiche-binding.ts'

const certificates = makeCertificates()
const credentials = certificates.issue('spiffe://test/nodosum/shop/first')
const other = certificates.issue('spiffe://test/nodosum/shop/second')
const settings: EngineSettings = {
  idleTimeoutMs: 10_000,
  streamWindowBytes: 65_536,
  streamCredits: 2_000,
}

afterAll(() => certificates.remove())

async function refusal(work: Promise<unknown>): Promise<NodosumError> {
  const error: unknown = await work.then(
    () => 'resolved',
    (thrown: unknown) => thrown,
  )
  if (isNodosumError(error)) return error
  throw new Error(`no coded error: ${String(error)}`)
}

describe('the binding', () => {
  it('that fails to load is reported with the platform, the cause and a remedy', async () => {
    const cause = new Error('cannot open shared object\nand a long trace')
    const error = await refusal(loadEngine(credentials, settings, () => Promise.reject(cause)))
    expect(error.code).toBe('ERR_NODOSUM_TRANSPORT_UNAVAILABLE')
    expect(error.message).toContain(`${process.platform} ${process.arch}`)
    expect(error.message).toContain('(cannot open shared object)')
    expect(error.message).toContain('run on glibc 2.34 or newer')
    expect(error.cause).toBe(cause)
  })

  it('that is missing, as in a bundle, is reported with the package to install', async () => {
    const missing = Object.assign(new Error('Cannot find module'), { code: 'MODULE_NOT_FOUND' })
    const error = await refusal(loadEngine(credentials, settings, () => Promise.reject(missing)))
    expect(error.code).toBe('ERR_NODOSUM_TRANSPORT_UNAVAILABLE')
    const name = `@matrixai/quic-${process.platform}-${process.arch}`
    expect(error.message).toMatch(
      new RegExp(`npm install ${name}@2.0.9|there is no native binding`),
    )
  })

  it('is also reported when loading throws a non-error value', async () => {
    const load = (): Promise<unknown> => Promise.reject('no such file')
    const error = await refusal(loadEngine(credentials, settings, load))
    expect(error.message).toContain('(no such file)')
  })

  it('of another version, with different exports, is rejected', async () => {
    for (const loaded of [undefined, {}, { Connection: {} }]) {
      const error = await refusal(loadEngine(credentials, settings, async () => loaded))
      expect(error.code).toBe('ERR_NODOSUM_TRANSPORT_UNAVAILABLE')
      expect(error.message).toContain('2.0.9')
    }
  })

  it('is never given a number that would abort the process', async () => {
    requireAbilities('binding of QUIC')
    for (const wrong of [-1, 2 ** 62, 1.5, Number.NaN, Number.POSITIVE_INFINITY]) {
      for (const name of ['idleTimeoutMs', 'streamWindowBytes', 'streamCredits'] as const) {
        const error = await refusal(loadEngine(credentials, { ...settings, [name]: wrong }))
        expect(error.code).toBe('ERR_NODOSUM_CONFIG_INVALID')
        expect(error.message).toContain(name)
      }
    }
    const engine = await loadEngine(credentials, settings)
    const address = { host: '127.0.0.1', port: 5 }
    const dial = { id: new Uint8Array(20), local: address, remote: address, packetBytes: -1 }
    expect(() => engine.dial(dial)).toThrow(/packetBytes must be an integer/)
  })
})

/** A stub binding that records its calls. */
function recordingBinding(): {
  readonly binding: object
  readonly told: (readonly [string, ...unknown[]])[]
  readonly made: unknown[][]
} {
  const told: (readonly [string, ...unknown[]])[] = []
  const made: unknown[][] = []
  const config = new Proxy(
    {},
    {
      get:
        (_, name) =>
        (...given: unknown[]) =>
          void told.push([String(name), ...given]),
    },
  )
  const Config = {
    withBoringSslCtx: (...given: unknown[]) => {
      made.push(given)
      return config
    },
  }
  const connect = (): object => ({})
  return { binding: { Config, Connection: { connect } }, told, made }
}

describe('the engine', () => {
  const address = { host: '127.0.0.1', port: 5 }
  const path = { id: new Uint8Array(20), local: address, remote: address }

  it('is configured to avoid stalls, with no insecure setting', async () => {
    const { binding, told, made } = recordingBinding()
    await loadEngine(credentials, settings, async () => binding)
    expect(Object.fromEntries(told.map(([name, ...given]) => [name, given]))).toMatchObject({
      // A lost MAX_DATA is not retransmitted, so the connection window must never run out.
      setInitialMaxData: [2 ** 40],
      setMaxConnectionWindow: [2 ** 40],
      setInitialMaxStreamDataBidiLocal: [65_536],
      setInitialMaxStreamDataBidiRemote: [65_536],
      setMaxStreamWindow: [65_536],
      // A lost MAX_STREAMS is not retransmitted either.
      setInitialMaxStreamsBidi: [2_000],
      setInitialMaxStreamsUni: [0],
      setInitialMaxStreamDataUni: [0],
      setMaxAckDelay: [75],
      setDisableActiveMigration: [true],
      setActiveConnectionIdLimit: [2],
      enablePacing: [false],
    })
    const names = told.map(([name]) => name)
    for (const door of ['enableEarlyData', 'verifyPeer', 'setTicketKey', 'logKeys']) {
      expect(names).not.toContain(door)
    }
    // Every peer must present a certificate, and an invalid one ends the handshake.
    expect(made.map(([verify, allowFailure]) => [verify, allowFailure])).toEqual([[true, false]])
  })

  it('reuses one configuration for all connections of a packet size', async () => {
    const { binding, made } = recordingBinding()
    const engine = await loadEngine(credentials, settings, async () => binding)
    for (const packetBytes of [1_200, 1_452, 1_200, 1_452]) engine.dial({ ...path, packetBytes })
    expect(made).toHaveLength(2)
  })
})

describe('credentials', () => {
  it('that are unusable are rejected when the engine is created, not at the first dial', async () => {
    requireAbilities('binding of QUIC')
    const wrong = [
      [{ ...credentials, certificatePem: 'not a certificate' }, 'the certificate is not valid PEM'],
      [{ ...credentials, keyPem: '' }, 'the private key is not valid PEM'],
      [{ ...credentials, keyPem: other.keyPem }, 'does not belong to the certificate'],
      [{ ...credentials, caPem: 'no CA' }, 'the CA is not valid PEM'],
    ] as const
    for (const [unusable, words] of wrong) {
      const error = await refusal(loadEngine(unusable, settings))
      expect(error.code).toBe('ERR_NODOSUM_CONFIG_INVALID')
      expect(error.message).toContain(words)
    }
  })

  it('never show up in an error', async () => {
    const { message } = await refusal(loadEngine({ ...credentials, certificatePem: 'x' }, settings))
    const body = credentials.keyPem.split('\n')[1] as string
    expect(body.length).toBeGreaterThan(20)
    expect(message).not.toContain(body)
  })
})
