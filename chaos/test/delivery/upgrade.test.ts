/** A short run; `npm run chaos -- upgrade` uses five nodes and can start from any release. */
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { sized } from '../../../tools/test-support/src/test-mode.ts'
import { transportKinds } from '../../src/conformance/transports.ts'
import { runUpgrade } from '../../src/delivery/upgrade.ts'
import { buildRelease, firstRelease, lastRelease } from '../../src/releases.ts'

let release = ''
beforeAll(() => {
  release = buildRelease(firstRelease)
}, 300_000)

describe.each([
  [firstRelease, sized<readonly ('quic' | 'h2')[]>({ short: ['quic'], long: transportKinds })],
  [lastRelease, transportKinds],
])('a cluster of %s', (commit, transports) => {
  it.each(transports)(
    'is upgraded under load over %s, partly rolled back and upgraded again, without message loss',
    async (transport) => {
      const result = await runUpgrade({ from: buildRelease(commit), to: null, transport, nodes: 3 })
      expect(result.problems).toEqual([])
      expect(result.counts).toMatchObject({ journals: 8, wholeViews: 3 })
      expect(result.counts.started).toBeGreaterThan(3_000)
      expect(result.counts.streamed).toBeGreaterThan(100)
    },
    300_000,
  )
})

describe('an incompatible release is detected', () => {
  /** Copies the built packages and applies one change. */
  function changed(file: string, from: string, to: string): string {
    const copy = mkdtempSync(join(tmpdir(), 'nodosum-release-'))
    onTestFinished(() => rmSync(copy, { recursive: true, force: true }))
    const options = { recursive: true, verbatimSymlinks: true }
    cpSync(join(release, 'packages'), join(copy, 'packages'), options)
    symlinkSync(join(release, 'node_modules'), join(copy, 'node_modules'))
    const path = join(copy, 'packages', file)
    const text = readFileSync(path, 'utf8')
    expect(text).toContain(from)
    writeFileSync(path, text.replace(from, to))
    return copy
  }

  it('when it uses a different protocol version', async () => {
    const to = changed('streams/dist/index.js', '{ min: 1, max: 1 }', '{ min: 2, max: 2 }')
    const { problems } = await runUpgrade({ from: release, to, transport: 'h2', nodes: 2 })
    expect(problems.join()).toContain('ERR_NODOSUM_VERSION_INCOMPATIBLE')
  }, 180_000)

  it('when it writes data that the other release cannot read', async () => {
    const to = changed('membership/dist/index.js', 'var version = 1;', 'var version = 2;')
    const { problems } = await runUpgrade({ from: release, to, transport: 'h2', nodes: 2 })
    expect(problems.join()).toContain('could not read its own data: n0/membership.newer')
  }, 180_000)
})

it('a commit missing from the history is named in the error', () => {
  expect(() => buildRelease('0123456')).toThrow('The history of this clone has no commit 0123456')
})
