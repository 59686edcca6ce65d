// @module-tag ci
import { execFile } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type LogFields, type Logger, silentLogger } from '@nodosum/kernel'
import { generateGossipKey, type NodeOptions } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { statusIgnoringLoad } from '../../tools/test-support/src/machine-load.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { requireNamespaces } from '../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'
import { certificateFor, cluster, scratch, startNode, until } from '../support/start-nodes.ts'

type Plan = Omit<NodeOptions, 'cluster'>

async function buildOptions(nodeId: string, directory: string, key: string): Promise<Plan> {
  return {
    nodeId,
    listen: { host: '127.0.0.1', port: 0 },
    identity: await certificateFor(nodeId, directory),
    gossipKeys: [key],
    join: { alone: true },
  }
}

/** Creates a logger that collects warnings. */
function collectWarnings(): { logger: Logger; lines: LogFields[] } {
  const lines: LogFields[] = []
  const logger: Logger = {
    ...silentLogger,
    warn: (fields) => void lines.push(fields),
    child: () => logger,
  }
  return { logger, lines }
}

/** Reads the epoch stored in a file. */
function readEpoch(path: string): number {
  const { epoch } = JSON.parse(readFileSync(path, 'utf8').split('\n')[1] ?? '{}')
  return Number(epoch)
}

describe('membership state in the data directory', () => {
  it('is renamed with a warning when it is corrupt, and the epoch is recovered from the cluster', async () => {
    const directory = scratch()
    const key = generateGossipKey()
    const dataDirectory = join(directory, 'data')
    const first = await startNode(await buildOptions('a', directory, key))
    const seeds = [`127.0.0.1:${first.address.port}`]
    const joining = { ...(await buildOptions('b', directory, key)), discovery: { seeds }, join: {} }
    const options = { ...joining, dataDirectory }
    const path = join(dataDirectory, 'membership')
    for (let starts = 0; starts < 3; starts += 1) {
      const second = await startNode(options)
      await settled([first, second])
      await second.close()
    }
    const epoch = readEpoch(path)
    expect(epoch).toBeGreaterThanOrEqual(3)

    const bytes = readFileSync(path)
    bytes[100] = (bytes[100] as number) ^ 1
    writeFileSync(path, bytes)
    const { logger, lines } = collectWarnings()
    const again = await startNode({ ...options, logger })
    await settled([first, again])
    const shown = first.members().find(({ nodeId }) => nodeId === 'b')
    expect(shown?.bootId).toBe(again.bootId)
    expect(lines.filter(({ event }) => event === 'snapshot.unusable')).toMatchObject([
      { error_code: 'ERR_NODOSUM_STORE_CORRUPT' },
    ])
    expect(readFileSync(`${path}.damaged`)).toEqual(bytes)
    await until(() => existsSync(path) && readEpoch(path) > epoch)
    expect(statusIgnoringLoad(again)).toBe('ok')
  })

  it('is not required when the disk is full or read-only, and health and log report an error code', async () => {
    requireNamespaces('mounts')
    const directory = scratch()
    const options = { cluster, ...(await buildOptions('a', directory, generateGossipKey())) }
    const program = join(import.meta.dirname, './full-disk.ts')
    const { stdout } = await promisify(execFile)('unshare', [
      ...['--map-root-user', '--mount', '--', process.execPath, ...packageFlags],
      ...[program, scratch(), JSON.stringify(options)],
    ])
    expect(JSON.parse(stdout)).toEqual({
      whenFull: expect.stringContaining('not saved: ERR_NODOSUM_STORE_FULL: '),
      reply: 'tea',
      isKeptWhenFull: false,
      codesWhenFull: ['ERR_NODOSUM_STORE_FULL'],
      isKeptWithRoom: true,
      whenReadOnly: expect.stringContaining('not saved: ERR_NODOSUM_STORE_FAILED: '),
      codesWhenReadOnly: ['ERR_NODOSUM_STORE_FAILED'],
    })
  })
})
