/** A result above the limit of 730ccf49, in a cluster that still has nodes of that release. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Node, NodeOptions } from 'nodosum'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { settled } from '../../tools/test-support/src/settled.ts'
import { type Library, releasedLibrary, workspaceLibrary } from './guarantees/libraries.ts'

let released: Library
beforeAll(() => {
  released = releasedLibrary('730ccf49')
}, 300_000)

const contractOf = ({ nodosum }: Library) =>
  nodosum.contract('reports', { export: nodosum.job({ payload: z.number(), result: z.string() }) })

it('released nodes hold, await and read the largest result of a new worker', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-large-results-'))
  const nodes: Node[] = []
  onTestFinished(async () => {
    await Promise.all(nodes.map((node) => node.close()))
    rmSync(folder, { recursive: true, force: true })
  })
  const start = async (library: Library, nodeId: string, options: Partial<NodeOptions> = {}) => {
    const node = await library.nodosum.createNode({
      cluster: 'mixed',
      nodeId,
      profile: 'development',
      developmentDirectory: folder,
      dataDirectory: join(folder, nodeId),
      logLevel: 'error',
      ...options,
    })
    nodes.push(node)
    return { node, method: contractOf(library).export }
  }
  const worker = contractOf(workspaceLibrary).implement({ export: (length) => 'x'.repeat(length) })
  const all = [
    await start(released, 'old-1'),
    await start(released, 'old-2'),
    await start(workspaceLibrary, 'new', { applications: [worker] }),
  ]
  const small = await start(released, 'small', { layers: { streams: { messageBytesMax: 65_536 } } })
  await settled(nodes)
  const length = 786_432 - 5
  for (const holder of all) {
    const { id } = await holder.node.enqueue(holder.method, length)
    const reads = all.map(async ({ node, method }) => [
      (await node.jobs.result(method, id)).length,
      (await node.jobs.get(method, id))?.result?.length,
    ])
    expect(await Promise.all(reads)).toEqual(all.map(() => [length, length]))
  }

  const { id } = await small.node.enqueue(small.method, length)
  const errors = all.map(({ node, method }) =>
    node.jobs.result(method, id).catch(({ code }) => code),
  )
  expect(await Promise.all(errors)).toEqual([
    'ERR_NODOSUM_PAYLOAD_INVALID',
    'ERR_NODOSUM_PAYLOAD_INVALID',
    'ERR_NODOSUM_MESSAGE_TOO_LARGE',
  ])
})
