import { expect, it, onTestFinished, vi } from 'vitest'
import { closeOnSignals } from '../src/index.ts'
import { createTestCluster } from '../src/testing/index.ts'

it.each([
  ['warns in a Next.js process with an unknown title', 'nodejs', 'other', {}, 1],
  ['does not warn in a known Next.js server', 'nodejs', 'next-server', {}, 0],
  ['does not warn if it is given a server', 'nodejs', 'other', { server: { close() {} } }, 0],
  ['does not warn outside of Next.js', undefined, 'other', {}, 0],
])('closeOnSignals %s', async (_, runtime, title, options, warnings) => {
  await using cluster = await createTestCluster({ nodes: ['a'] })
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const [usualTitle, listener] = [process.title, () => {}]
  onTestFinished(() => {
    process.off('SIGTERM', listener).title = usualTitle
    vi.unstubAllEnvs()
    warn.mockRestore()
  })
  vi.stubEnv('NEXT_RUNTIME', runtime)
  process.on('SIGTERM', listener).title = title
  closeOnSignals(cluster.node('a'), options)()
  expect(warn).toHaveBeenCalledTimes(warnings)
})
