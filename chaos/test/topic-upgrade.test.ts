// @module-tag ci
/** Nodes of both releases filter their keyed topics for each other, without losing a message or a session. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { until } from '../../tools/test-support/src/patience.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { type Library, releasedLibrary, workspaceLibrary } from './guarantees/libraries.ts'

const text = 'x'.repeat(1_000)
const noiseCount = 100
const everyPair = ['a > b', 'a > c', 'b > a', 'b > c', 'c > a', 'c > b']

async function startReplica({ nodosum }: Library, nodeId: string, developmentDirectory: string) {
  const node = await nodosum.createNode({
    ...{ cluster: 'mixed', nodeId, profile: 'development', logLevel: 'error' },
    developmentDirectory,
  })
  onTestFinished(() => node.close())
  const { said } = nodosum.contract('chat', { said: nodosum.topic({ key: ['room'] }) })
  const gaps: unknown[] = []
  const hear = async (room: string): Promise<string[]> => {
    const heard: string[] = []
    await node.subscribe(said, { room }, (line, { from }) => heard.push(`${from} ${line}`), {
      onGap: (gap) => gaps.push(gap),
    })
    return heard
  }
  const say = (room: string, line: string) => node.publish(said, { room }, line)
  const sessionWith = (id: string) => node.streams().sessions.findLast(({ peer }) => peer === id)
  return { node, gaps, hear, say, sessionWith, lobby: await hear('lobby') }
}
type Replica = Awaited<ReturnType<typeof startReplica>>

/** Each replica publishes for nobody. Returns the pairs between which that cost few bytes. */
async function filteredPairs(replicas: readonly Replica[]): Promise<string[]> {
  const pairs: string[] = []
  for (const { node, say, sessionWith } of replicas) {
    const others = replicas.filter((other) => other.node !== node)
    const sent = () => others.map((to) => sessionWith(to.node.id)?.traffic.sentBytes ?? 0)
    const before = sent()
    for (const { lobby } of replicas) lobby.length = 0
    for (let room = 0; room < noiseCount; room += 1) await say(`empty ${room}`, text)
    await say('lobby', 'done')
    await until(() => replicas.every(({ lobby }) => lobby.length > 0))
    for (const [index, bytes] of sent().entries()) {
      if (bytes - (before[index] ?? 0) < (noiseCount * text.length) / 10)
        pairs.push(`${node.id} > ${others[index]?.node.id}`)
    }
  }
  return pairs.sort()
}

it('keyed messages pass between the releases through an upgrade and a rollback', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-released-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  const replicas = new Map<string, Replica>()
  const everGaps: unknown[][] = []
  let rooms = 0

  const deploy = async (library: Library, ...ids: string[]): Promise<void> => {
    for (const id of ids) {
      await replicas.get(id)?.node.close()
      const replica = await startReplica(library, id, directory)
      replicas.set(id, replica)
      everGaps.push(replica.gaps)
      await settled([...replicas.values()].map(({ node }) => node))
    }
  }
  const expectTraffic = async (): Promise<void> => {
    const all = [...replicas.values()]
    await filteredPairs(all)
    const sessions = () => all.flatMap((one) => all.map(({ node }) => one.sessionWith(node.id)?.id))
    const sessionsBefore = sessions()
    await expect.poll(() => filteredPairs(all), { timeout: 20_000 }).toEqual(everyPair)
    for (const subscriber of all) {
      const room = `room ${++rooms}`
      const heard = await subscriber.hear(room)
      await Promise.all(all.flatMap(({ say }) => ['1', '2'].map((line) => say(room, line))))
      await until(() => heard.length >= 2 * all.length)
      for (const { node } of all) {
        const own = heard.filter((line) => line.startsWith(`${node.id} `))
        expect(own).toEqual([`${node.id} 1`, `${node.id} 2`])
      }
    }
    expect(sessions()).toEqual(sessionsBefore)
    expect(everGaps.flat()).toEqual([])
  }

  await deploy(releasedLibrary(), 'a', 'b', 'c')
  await expectTraffic()
  await deploy(workspaceLibrary, 'a', 'b')
  await expectTraffic()
  // What a and b knew of each other's earlier process must not outlive it.
  await deploy(releasedLibrary(), 'a')
  await deploy(workspaceLibrary, 'c')
  await expectTraffic()
}, 120_000)
