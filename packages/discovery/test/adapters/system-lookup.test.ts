import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { directLookup, type NameSources, SystemLookup } from '../../src/adapters/system-lookup.ts'

const noSignal = new AbortController().signal

/** Starts a name server that knows `running.shop.test`, and is silent about every other name. */
async function nameSources(): Promise<NameSources> {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-names-'))
  const server = createSocket('udp4').on('message', (query, from) => {
    if (!query.includes('\x07running\x04shop\x04test\0')) return
    const end = query.indexOf(0, 12) + 5
    const isV4 = query.readUInt16BE(end - 4) === 1
    const header = Buffer.from([0x81, 0x80, 0, 1, 0, Number(isV4), 0, 0, 0, 0])
    const record = Buffer.from(isV4 ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, 10, 0, 0, 2] : [])
    const answer = Buffer.concat([query.subarray(0, 2), header, query.subarray(12, end), record])
    server.send(answer, from.port, from.address)
  })
  onTestFinished(() => {
    server.close()
    rmSync(folder, { recursive: true })
  })
  await once(server.bind(0, '127.0.0.1'), 'listening')
  const [hostsFile, resolverFile] = [join(folder, 'hosts'), join(folder, 'resolv.conf')]
  writeFileSync(hostsFile, '10.0.0.1 other Listed # a\n')
  writeFileSync(resolverFile, 'search shop.test\n')
  return { hostsFile, resolverFile, servers: [`127.0.0.1:${server.address().port}`] }
}

it('finds running seeds behind absent names, and occupies one thread', async () => {
  const sources = await nameSources()
  const system = vi.fn(() => new Promise<string[]>(() => undefined))
  const names = new SystemLookup(system, (host, signal) => directLookup(host, signal, sources))
  const ended = new AbortController()
  const lookUp = (host: string) => names.lookup(host, ended.signal)
  const [, ...absent] = ['a', 'b', 'c', 'd'].map(lookUp)
  const running = await Promise.all(['listed', 'running'].map(lookUp))
  expect(running).toEqual([['10.0.0.1'], ['10.0.0.2']])
  ended.abort()
  await Promise.all(absent.map((one) => expect(one).rejects.toThrow('aborted')))
  expect(system).toHaveBeenCalledOnce()
})

it('leaves healthy names to the system, and asks last for one that failed', async () => {
  const asked: string[] = []
  const direct = vi.fn(() => Promise.resolve([]))
  const names = new SystemLookup((host) => {
    asked.push(host)
    return host === 'gone' ? Promise.reject(new Error('no')) : Promise.resolve(['10.0.0.1'])
  }, direct)
  const round = () => Promise.allSettled(['gone', 'up'].map((host) => names.lookup(host, noSignal)))
  await round()
  await round()
  expect(asked).toEqual(['gone', 'up', 'up', 'gone'])
  expect(direct).not.toHaveBeenCalled()
})
