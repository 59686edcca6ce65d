// @module-tag ci
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { newBootId, parseNodeId, seededRandom } from '@nodosum/kernel'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  requireAbilities,
  requirePrograms,
} from '../../../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../../../tools/test-support/src/test-mode.ts'
import {
  developmentDirectoryDiscovery,
  recordText,
} from '../../src/adapters/development-directory-discovery.ts'
import type { Announcement, Found } from '../../src/discovery.ts'
import type { DiscoveryOptions } from '../../src/options.ts'
import { errorOf } from '../errors.ts'
import { temporaryDirectory } from '../temporary-directory.ts'

const random = seededRandom('development directory')
const noSignal = new AbortController().signal
const invalid = 'ERR_NODOSUM_CONFIG_INVALID'

function announcement(name: string, port = 7_000): Announcement {
  const address = { host: '127.0.0.1', port }
  return { nodeId: parseNodeId(name), bootId: newBootId(random), address }
}

function node(directory: string, options?: Partial<DiscoveryOptions>) {
  const discovery = developmentDirectoryDiscovery({ directory, options })
  return {
    announce: (self: Announcement) => discovery.announce?.(self),
    withdraw: () => discovery.withdraw?.(),
    find: (signal = noSignal) => discovery.find(signal),
  }
}

async function plant(directory: string, name: string, change: object = {}): Promise<void> {
  const record = { ...announcement(name), pid: process.pid, machine: hostname(), ...change }
  await writeFile(join(directory, `${name}.json`), recordText(record))
}

function look(directory: string, options?: Partial<DiscoveryOptions>): Promise<Found> {
  return node(directory, options).find()
}

/** Returns the process id of a child that has already exited. */
function deadPid(): number {
  const pid = execFileSync(process.execPath, ['-p', 'process.pid'], { encoding: 'utf8' })
  return Number(pid)
}

describe('nodes that share a directory', () => {
  it('find an earlier process with the same node id while it is alive', async () => {
    const directory = await temporaryDirectory()
    const [first, second, third] = [node(directory), node(directory), node(directory)]
    await first.announce(announcement('shop-1', 7_001))
    await second.announce(announcement('shop-1', 7_002))
    expect((await second.find()).addresses).toEqual([{ host: '127.0.0.1', port: 7_001 }])
    await plant(directory, 'shop-1', { pid: deadPid() })
    await third.announce(announcement('shop-1', 7_003))
    expect((await third.find()).addresses).toEqual([])
  })

  it('find each other but not themselves, until they withdraw', async () => {
    const directory = join(await temporaryDirectory(), 'nodes')
    const [one, two] = [node(directory), node(directory)]
    expect(await one.find()).toEqual({
      addresses: [],
      reason: 'empty',
      detail: `no address from ${directory}; no node has registered there yet`,
    })
    await one.announce(announcement('shop-1', 7_001))
    await two.announce(announcement('shop-2', 7_002))
    expect((await one.find()).addresses).toEqual([{ host: '127.0.0.1', port: 7_002 }])
    expect((await two.find()).addresses).toEqual([{ host: '127.0.0.1', port: 7_001 }])
    await one.withdraw()
    expect(await readdir(directory)).toEqual(['shop-2.json'])
    expect((await two.find()).detail).toContain('1 belonging to this node')
    await one.withdraw()
  })

  it('create the records and the directory with owner-only permissions', async () => {
    requireAbilities('permissions and links of files')
    const directory = join(await temporaryDirectory(), 'nodes')
    await node(directory).announce(announcement('shop-1'))
    expect((await stat(directory)).mode & 0o777).toBe(0o700)
    expect((await stat(join(directory, 'shop-1.json'))).mode & 0o777).toBe(0o600)
  })

  it('replace the record of an earlier start, whose withdrawal then removes nothing', async () => {
    const directory = await temporaryDirectory()
    const [before, after] = [node(directory), node(directory)]
    await before.announce(announcement('shop-1', 7_001))
    await after.announce(announcement('shop-1', 7_002))
    const record = await readFile(join(directory, 'shop-1.json'), 'utf8')
    await before.withdraw()
    expect(await readdir(directory)).toEqual(['shop-1.json'])
    expect(await readFile(join(directory, 'shop-1.json'), 'utf8')).toBe(record)
    expect((await look(directory)).addresses).toEqual([{ host: '127.0.0.1', port: 7_002 }])
  })
})

describe('a record', () => {
  it('of a killed process is skipped and removed', async () => {
    const directory = await temporaryDirectory()
    const script = fileURLToPath(new URL('../children/announce.ts', import.meta.url))
    const values = [...packageFlags, script, directory, 'shop-9']
    const child = spawn(process.execPath, values, { stdio: ['ignore', 'pipe', 'inherit'] })
    onTestFinished(() => {
      child.kill('SIGKILL')
    })
    await once(child.stdout, 'data')
    expect((await look(directory)).addresses).toEqual([{ host: '127.0.0.1', port: 7_000 }])
    const ended = once(child, 'exit')
    child.kill('SIGKILL')
    await ended
    const { addresses, detail } = await look(directory)
    expect(addresses).toEqual([])
    expect(detail).toContain('1 from dead processes removed')
    expect(await readdir(directory)).toEqual([])
  })

  it('of a dead process is removed once, even by concurrent lookups', async () => {
    const directory = await temporaryDirectory()
    const pid = deadPid()
    for (const name of ['a', 'b', 'c']) await plant(directory, name, { pid })
    await plant(directory, 'd')
    const looks = await Promise.all(Array.from({ length: 8 }, () => look(directory)))
    for (const { addresses } of looks) {
      expect(addresses).toEqual([{ host: '127.0.0.1', port: 7_000 }])
    }
    expect(await readdir(directory)).toEqual(['d.json'])
  })

  it('of another machine is skipped and kept', async () => {
    const directory = await temporaryDirectory()
    await plant(directory, 'far', { machine: 'elsewhere', pid: deadPid() })
    const { addresses, detail } = await look(directory)
    expect([addresses, detail]).toEqual([
      [],
      expect.stringContaining('1 from other machines ignored'),
    ])
    expect(await readdir(directory)).toEqual(['far.json'])
  })

  it('that is malformed is skipped and kept', async () => {
    const directory = await temporaryDirectory()
    await writeFile(join(directory, 'empty.json'), '')
    await writeFile(join(directory, 'half.json'), '{"version":1,"nodeId":"shop')
    await writeFile(join(directory, 'bytes.json'), random.bytes(500))
    await writeFile(join(directory, 'huge.json'), `${' '.repeat(100_000)}{}`)
    await mkdir(join(directory, 'folder.json'))
    requirePrograms('mkfifo')
    execFileSync('mkfifo', [join(directory, 'pipe.json')])
    await writeFile(join(directory, 'notes.txt'), 'not looked at')
    await plant(directory, 'good')
    const { addresses, detail } = await look(directory)
    expect(addresses).toEqual([{ host: '127.0.0.1', port: 7_000 }])
    expect(detail).toContain('6 malformed files ignored')
    expect((await readdir(directory)).length).toBe(8)
  })
})

describe('a directory lookup', () => {
  it('enforces its limits and reports what it skipped', async () => {
    const directory = await temporaryDirectory()
    for (let port = 7_001; port <= 7_020; port++) {
      await plant(directory, `shop-${port}`, { address: { host: '127.0.0.1', port } })
    }
    const records = await look(directory, { recordsMax: 12 })
    expect(records.addresses.length).toBe(12)
    expect(records.detail).toContain('8 files not read (layers.discovery.recordsMax)')
    const addresses = await look(directory, { addressesMax: 5 })
    expect(addresses.addresses.length).toBe(5)
    expect(addresses.detail).toContain('15 more skipped (layers.discovery.addressesMax)')
  })

  it('finds nothing and reports why if the path is not a directory', async () => {
    const file = join(await temporaryDirectory(), 'file')
    await writeFile(file, '')
    const { addresses, detail } = await look(file)
    expect([addresses, detail]).toEqual([[], expect.stringContaining('ENOTDIR')])
  })

  it('rejects when its signal aborts', async () => {
    const directory = await temporaryDirectory()
    const error = await errorOf(() => node(directory).find(AbortSignal.abort()))
    expect(error.code).toBe('ERR_NODOSUM_CANCELLED')
  })
})

describe('an announcement', () => {
  it('is rejected for an undialable address and writes nothing', async () => {
    const directory = await temporaryDirectory()
    for (const address of [
      { host: '0.0.0.0', port: 7_000 },
      { host: 'localhost', port: 7_000 },
      { host: '127.0.0.1', port: 0 },
    ]) {
      const self = { ...announcement('shop-1'), address }
      const error = await errorOf(() => node(directory).announce(self))
      expect([error.code, error.message]).toEqual([invalid, expect.stringContaining(address.host)])
    }
    expect(await readdir(directory)).toEqual([])
  })

  it('is rejected with the path and a remedy if the directory is not writable', async () => {
    const file = join(await temporaryDirectory(), 'file')
    await writeFile(file, '')
    const error = await errorOf(() => node(file).announce(announcement('shop-1')))
    expect(error.code).toBe(invalid)
    expect(error.message).toContain(file)
    expect(error.message).toContain('choose another')
    expect(error.details).toEqual({ directory: file })
    await node(file).withdraw()
  })
})
