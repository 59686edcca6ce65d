import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import type { AddressInfo } from 'node:net'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { patienceMs } from '../../../../tools/test-support/src/patience.ts'
import { requirePrograms } from '../../../../tools/test-support/src/system-programs.ts'
import { nextIndex, parseConsulAnswer } from '../../src/adapters/consul-api.ts'
import {
  type ConsulDiscoveryOptions,
  consulDiscovery,
} from '../../src/adapters/consul-discovery.ts'
import type { Discovery, Found } from '../../src/discovery.ts'
import { startConsul } from '../consul-server.ts'
import { errorOf } from '../errors.ts'
import { temporaryDirectory } from '../temporary-directory.ts'

const base = { service: 'shop', defaultPort: 6_969 }

/** Creates a discovery whose lookups are aborted when the test ends. */
function discovery(options: Partial<ConsulDiscoveryOptions>): Discovery {
  const over = new AbortController()
  onTestFinished(() => over.abort())
  const asked = consulDiscovery({ ...base, ...options })
  return { find: () => asked.find(over.signal) }
}

function look(options: Partial<ConsulDiscoveryOptions>): Promise<Found> {
  return discovery(options).find(new AbortController().signal)
}

const noSignal = new AbortController().signal
const hostsOf = ({ addresses }: Found): string[] =>
  addresses.map(({ host, port }) => `${host} ${port}`)

describe('consulDiscovery', () => {
  it('returns all instances, passing ones first, with the node address as fallback', async () => {
    const consul = await startConsul()
    consul.register(
      { address: '10.0.0.4', port: 7_004, status: 'critical' },
      { address: '10.0.0.1', port: 7_000 },
      { address: '', nodeAddress: '10.9.9.9', port: 7_001 },
      { address: '10.0.0.3', port: 0 },
      { address: 'localhost', port: 7_005 },
    )
    const lookup = async (): Promise<string[]> => ['127.0.0.1']
    const found = await look({ url: consul.url, lookup })
    expect(hostsOf(found)).toEqual([
      '10.0.0.1 7000',
      '10.9.9.9 7001',
      '10.0.0.3 6969',
      '127.0.0.1 7005',
      '10.0.0.4 7004',
    ])
    expect(found.reason).toBeNull()
    expect(consul.asked[0]?.search).toBe('')
  })

  it('reports ACL-filtered results as denied and does not cache them', async () => {
    const consul = await startConsul()
    consul.register({ address: '10.0.0.1', port: 1 }, { address: '10.0.0.2', port: 1 })
    const shop = discovery({ url: consul.url, token: 'secret' })
    for (const readable of [0, 1]) {
      consul.readable = readable
      const found = await shop.find(noSignal)
      expect(found.addresses.length).toBe(readable)
      expect(found.reason).toBe(readable === 0 ? 'denied' : null)
      expect(found.detail).toContain(
        'the ACL token cannot read all instances: set token or tokenFile to a token with service:read',
      )
      expect(found.mistakes?.length).toBe(readable === 0 ? undefined : 1)
    }
    consul.readable = null
    expect((await shop.find(noSignal)).addresses.length).toBe(2)
    consul.readable = 0
    const { detail } = await look({ url: consul.url })
    expect(detail).toContain('no ACL token was sent')
  })

  it('encodes the tag, the datacenter and the service name in the query', async () => {
    const consul = await startConsul()
    await look({ url: `${consul.url}/prefix/`, service: 'a/b c', tag: 'blue', datacenter: 'dc2' })
    expect(consul.asked[0]?.pathname).toBe('/prefix/v1/health/service/a%2Fb%20c')
    expect(consul.asked[0]?.search).toBe('?tag=blue&dc=dc2')
  })

  it('queries once, then picks up changes through a blocking query', async () => {
    const consul = await startConsul()
    consul.register({ address: '10.0.0.1', port: 1 })
    const shop = discovery({ url: consul.url })
    expect(hostsOf(await shop.find(noSignal))).toEqual(['10.0.0.1 1'])
    await vi.waitUntil(() => consul.waiting === 1, patienceMs)
    for (let count = 0; count < 5; count++) await shop.find(noSignal)
    expect(consul.asked.length).toBe(2)
    expect(consul.asked[1]?.searchParams.get('index')).toBe('2')
    expect(consul.asked[1]?.searchParams.get('wait')).toBe('30000ms')
    consul.register({ address: '10.0.0.2', port: 2 })
    await expect.poll(async () => hostsOf(await shop.find(noSignal))).toEqual(['10.0.0.2 2'])
    // A blocking query that times out reports no change, so the next one uses the same index.
    await vi.waitUntil(() => consul.waiting === 1, patienceMs)
    consul.release()
    await expect
      .poll(async () => {
        await shop.find(noSignal)
        return consul.asked.map((url) => url.searchParams.get('index'))
      })
      .toEqual([null, '2', '3', '3'])
    expect(hostsOf(await shop.find(noSignal))).toEqual(['10.0.0.2 2'])
  })

  it('restarts from index 0 when the index goes backwards', async () => {
    const consul = await startConsul()
    consul.index = 100
    consul.register({ address: '10.0.0.1', port: 1 })
    const shop = discovery({ url: consul.url })
    await shop.find(noSignal)
    await vi.waitUntil(() => consul.waiting === 1, patienceMs)
    consul.index = 5
    consul.release()
    const indexes = (): (string | null)[] =>
      consul.asked.map((url) => url.searchParams.get('index'))
    await expect
      .poll(async () => {
        await shop.find(noSignal)
        return indexes()
      })
      .toEqual([null, '101', null, '5'])
  })

  it('reports a failed blocking query on the next lookup and queries again', async () => {
    const consul = await startConsul()
    consul.register({ address: '10.0.0.1', port: 1 })
    const shop = discovery({ url: consul.url })
    await shop.find(noSignal)
    await vi.waitUntil(() => consul.waiting === 1, patienceMs)
    consul.answer = (_, response) => void response.writeHead(500).end('No cluster leader')
    consul.register({ address: '10.0.0.2', port: 2 })
    consul.release()
    await shop.find(noSignal)
    await expect
      .poll(async () => {
        const { reason, detail } = await shop.find(noSignal)
        return [reason, detail.includes('HTTP 500: No cluster leader')]
      })
      .toEqual(['failed', true])
    consul.answer = null
    expect(hostsOf(await shop.find(noSignal))).toEqual(['10.0.0.2 2'])
  })

  it('queries on every lookup if the response has no index', async () => {
    const consul = await startConsul()
    consul.answer = (_, response) => void response.end('[]')
    const shop = discovery({ url: consul.url })
    for (let count = 0; count < 3; count++) await shop.find(noSignal)
    expect(consul.asked.map(({ search }) => search)).toEqual(Array.from({ length: 3 }, () => ''))
  })

  it('sends the token, re-reads a rotated token file, and never reports the token', async () => {
    const consul = await startConsul()
    consul.token = 'first-secret'
    consul.register({ address: '10.0.0.1', port: 1 })
    expect(hostsOf(await look({ url: consul.url, token: 'first-secret' }))).toEqual(['10.0.0.1 1'])
    const tokenFile = join(await temporaryDirectory(), 'token')
    await writeFile(tokenFile, 'old-secret\n')
    const shop = discovery({ url: consul.url, tokenFile })
    const denied = await shop.find(noSignal)
    expect([denied.addresses, denied.reason]).toEqual([[], 'denied'])
    expect(denied.detail).toContain('HTTP 403: Permission denied')
    expect(denied.detail).not.toContain('secret')
    await writeFile(tokenFile, 'first-secret\n')
    expect(hostsOf(await shop.find(noSignal))).toEqual(['10.0.0.1 1'])
    const missing = await look({ url: consul.url, tokenFile: `${tokenFile}.gone` })
    expect([missing.reason, missing.detail]).toEqual([
      'notFound',
      expect.stringContaining(`${tokenFile}.gone: the file does not exist`),
    ])
  })

  it('does not follow redirects, so the token cannot leak', async () => {
    const elsewhere = await startConsul()
    const consul = await startConsul()
    consul.answer = (_, response) => {
      response.writeHead(307, { Location: `${elsewhere.url}/v1/health/service/shop` }).end()
    }
    const found = await look({ url: consul.url, token: 'secret' })
    expect([found.addresses, found.reason]).toEqual([[], 'redirected'])
    expect(elsewhere.asked).toEqual([])
  })

  it.each([
    ['is no JSON', 'malformed', '<html>'],
    ['is not an array', 'malformed', '{"shop":[]}'],
    ['lists too many', 'tooLarge', JSON.stringify(Array.from({ length: 1_025 }, () => ({})))],
    ['lists no addresses', 'malformed', '[{}, null, 7, {"Service":{"Address":7,"Port":"x"}}]'],
    ['is too long', 'tooLarge', `[${' '.repeat(2_000_000)}]`],
  ])('rejects a response that %s', async (_, reason, body) => {
    const consul = await startConsul()
    consul.answer = (_request, response) => void response.end(body)
    const found = await look({ url: consul.url })
    expect([found.addresses, found.reason]).toEqual([[], reason])
  })

  it.each([
    ['says nothing', () => {}],
    [
      'says it bit by bit, for ever',
      (write: (text: string) => void) => write('HTTP/1.1 200 OK\r\n'),
    ],
  ])('times out after lookupTimeoutMs if the server %s', async (_, behave) => {
    const server = createServer((socket) => {
      socket.on('error', () => {})
      behave((text) => socket.write(text))
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    onTestFinished(() => void server.close())
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    const found = await look({ url, options: { lookupTimeoutMs: 150 } })
    expect([found.reason, found.detail]).toEqual([
      'timedOut',
      expect.stringContaining('timed out after 150 ms'),
    ])
  })

  it('distinguishes a non-HTTP server from an unreachable one', async () => {
    const server = createServer((socket) => void socket.resume().end('220 mail ready\r\n'))
    server.listen(0, '127.0.0.1')
    await once(server, 'listening')
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    expect((await look({ url })).reason).toBe('malformed')
    server.close()
    await once(server, 'close')
    const gone = await look({ url })
    expect([gone.reason, gone.detail]).toEqual([
      'unreachable',
      expect.stringContaining(`Consul at ${url}, service shop; connection failed: ECONNREFUSED`),
    ])
  })

  it('aborts the request when the lookup is cancelled', async () => {
    const consul = await startConsul()
    consul.answer = () => {}
    const stop = new AbortController()
    const looking = errorOf(() => consulDiscovery({ ...base, url: consul.url }).find(stop.signal))
    stop.abort()
    expect((await looking).code).toBe('ERR_NODOSUM_CANCELLED')
  })

  it('aborts the blocking query with the lookup that started it', async () => {
    const consul = await startConsul()
    const stop = new AbortController()
    await consulDiscovery({ ...base, url: consul.url }).find(stop.signal)
    await vi.waitUntil(() => consul.waiting === 1, patienceMs)
    stop.abort()
    await vi.waitUntil(() => consul.waiting === 0, patienceMs)
  })
})

describe('Consul over TLS', () => {
  it('verifies the server against caFile and presents a client certificate on request', async () => {
    requirePrograms('openssl')
    const directory = await temporaryDirectory()
    const make = (name: string): { certificateFile: string; keyFile: string } => {
      const keyFile = join(directory, `${name}.key`)
      const certificateFile = join(directory, `${name}.crt`)
      execFileSync(
        'openssl',
        [
          ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'],
          ...['-keyout', keyFile, '-out', certificateFile, '-days', '2', '-subj', `/CN=${name}`],
          ...['-addext', 'subjectAltName=IP:127.0.0.1'],
        ],
        { stdio: 'ignore' },
      )
      return { certificateFile, keyFile }
    }
    const server = make('consul')
    const client = make('client')
    const consul = await startConsul({
      cert: readFileSync(server.certificateFile, 'utf8'),
      key: readFileSync(server.keyFile, 'utf8'),
      ca: readFileSync(client.certificateFile, 'utf8'),
    })
    consul.register({ address: '10.0.0.1', port: 1 })
    const { url } = consul
    const stranger = await look({ url })
    expect([stranger.addresses, stranger.reason]).toEqual([[], 'denied'])
    expect(stranger.detail).toContain('DEPTH_ZERO_SELF_SIGNED_CERT')
    const caFile = server.certificateFile
    expect((await look({ url, caFile })).addresses).toEqual([])
    expect(hostsOf(await look({ url, caFile, ...client }))).toEqual(['10.0.0.1 1'])
    writeFileSync(caFile, '\r\n')
    expect((await look({ url, caFile, ...client })).detail).toContain('the CA file is empty')
  })
})

describe('nextIndex', () => {
  it.each([
    [undefined, 7, 0],
    ['text', 7, 0],
    ['0', 0, 0],
    ['-1', 0, 0],
    ['1e400', 0, 0],
    ['8', 7, 8],
    ['7', 7, 7],
    ['6', 7, 0],
  ])('header %s after index %i gives %i', (header, index, next) => {
    expect(nextIndex(header, index)).toBe(next)
  })
})

describe('parseConsulAnswer', () => {
  it('never throws on arbitrary input', () => {
    for (const body of ['[[]]', '[{"Checks":[null]}]', '[{"Node":7,"Service":[]}]', 'null', '1']) {
      const list = parseConsulAnswer(body, 10)
      if (!('reason' in list)) expect(list.instances).toEqual([])
    }
  })
})

describe('Consul options', () => {
  it.each([
    ['another scheme', { url: 'ftp://consul' }, 'consul.url'],
    ['no address', { url: 'consul' }, 'consul.url'],
    ['a password', { url: 'http://a:secret@consul' }, 'consul.url'],
    ['no service', { service: '' }, 'consul.service'],
    ['two tokens', { token: 'a', tokenFile: '/b' }, 'consul.token'],
    ['a token with a line break', { token: 'a\nb' }, 'consul.token'],
  ])('reject %s without leaking secrets', async (_, wrong, words) => {
    const error = await errorOf(() => consulDiscovery({ ...base, ...wrong }))
    expect([error.code, error.message]).toEqual([
      'ERR_NODOSUM_CONFIG_INVALID',
      expect.stringContaining(words),
    ])
    expect(error.message).not.toContain('secret')
  })
})
