// @module-tag ci
// @module-tag alone
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { transportKinds } from '../../src/conformance/transports.ts'
import { runUpgrade } from '../../src/delivery/upgrade.ts'
import { buildRelease } from '../../src/releases.ts'

// `npm run chaos -- upgrade` uses five nodes.
it.each(transportKinds)(
  'a cluster of the last release is upgraded under load over %s, partly rolled back and upgraded again, without message loss',
  async (transport) => {
    const result = await runUpgrade({ from: buildRelease(), to: null, transport, nodes: 3 })
    expect(result.problems).toEqual([])
    expect(result.counts).toMatchObject({ journals: 8, wholeViews: 3 })
    expect(result.counts.started).toBeGreaterThan(3_000)
    expect(result.counts.streamed).toBeGreaterThan(100)
  },
  300_000,
)

it('a commit missing from the history is named in the error', () => {
  expect(() => buildRelease('0123456')).toThrow('The history of this clone has no commit 0123456')
})

describe('an incompatible release is detected', { tags: ['release'] }, () => {
  /** Upgrades the last release to a copy of its build with one change. */
  async function problemsAfter(layer: string, before: string, after: string): Promise<string> {
    const from = buildRelease()
    const to = mkdtempSync(join(tmpdir(), 'nodosum-release-'))
    onTestFinished(() => rmSync(to, { recursive: true, force: true }))
    const options = { recursive: true, verbatimSymlinks: true }
    cpSync(join(from, 'packages'), join(to, 'packages'), options)
    symlinkSync(join(from, 'node_modules'), join(to, 'node_modules'))
    const dist = join(to, 'packages', layer, 'dist')
    const paths = readdirSync(dist)
      .map((file) => join(dist, file))
      .filter((path) => readFileSync(path, 'utf8').includes(before))
    expect(paths).toHaveLength(1)
    for (const path of paths) writeFileSync(path, readFileSync(path, 'utf8').replace(before, after))
    return (await runUpgrade({ from, to, transport: 'h2', nodes: 2 })).problems.join()
  }

  it('when it uses a different protocol version', async () => {
    expect(await problemsAfter('streams', '{ min: 1, max: 1 }', '{ min: 2, max: 2 }')).toContain(
      'ERR_NODOSUM_VERSION_INCOMPATIBLE',
    )
  })

  it('when it writes data that the other release cannot read', async () => {
    expect(await problemsAfter('membership', 'var version = 1;', 'var version = 2;')).toContain(
      'could not read its own data: n0/membership.newer',
    )
  })
})
