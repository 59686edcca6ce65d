/** Runs the steps of the manual's Dockerfiles, and checks that two containers of each form a cluster. */
import { copyFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '../../../test-support/src/free-ports.ts'
import type { Case } from '../case.ts'
import { buildImage, type Image, makeBase, startContainer } from '../image.ts'
import type { Manager, Project } from '../project.ts'

/** Both are built on Debian. The Alpine Dockerfile differs only in omitting the QUIC engine. */
const dockerfiles = [
  { file: 'Dockerfile', hasQuic: true },
  { file: 'Dockerfile.alpine', hasQuic: false },
] as const

const credentials = `
npx nodosum cert init --name 'shop CA'
npx nodosum cert issue shop-1 shop-2 --cluster shop
npx nodosum keys generate > certs/gossip.key
chmod 600 certs/gossip.key
chown -R 1000 certs`

const readyWithinMs = 60_000

export function imageCases(
  root: string,
  { scratch, registry }: { readonly scratch: string; readonly registry: string },
  newProject: (name: string, manager: Manager) => Project,
): Case[] {
  const deploy = join(root, 'docs/deploy')
  const base = join(scratch, 'base')
  let made: Promise<void> | undefined
  return dockerfiles.map(({ file, hasQuic }) => ({
    name: `two containers of ${file} join, and exit on SIGTERM`,
    run: async () => {
      made ??= makeBase(base)
      await made
      const project = newProject(file, 'npm')
      await project.install('nodosum')
      await project.install('--save-dev', '@nodosum/cli')
      await project.run('sh', '-ec', credentials)
      copyFileSync(join(deploy, 'main.mjs'), join(project.folder, 'main.mjs'))
      const where = { base, context: project.folder, folder: join(scratch, file) }
      const npm = { npm_config_registry: registry, npm_config_audit: 'false', HOME: '/root' }
      const image = await buildImage(join(deploy, file), where, npm)
      await project.run('cp', '-a', 'certs', join(image.root, 'certs'))
      await twoContainers(image, hasQuic)
    },
  }))
}

async function twoContainers(image: Image, hasQuic: boolean): Promise<void> {
  const ports = await freePorts(4)
  const [nodePorts, adminPorts] = [ports.slice(0, 2), ports.slice(2)]
  const containers = nodePorts.map((port, at) =>
    startContainer(image, {
      NODOSUM_LISTEN__HOST: '127.0.0.1',
      NODOSUM_LISTEN__PORT: String(port),
      NODOSUM_ADMIN__PORT: String(adminPorts[at]),
      NODOSUM_DISCOVERY__SEEDS: nodePorts.map((seed) => `127.0.0.1:${seed}`).join(','),
      NODOSUM_JOIN__EXPECT: '2',
      NODOSUM_IDENTITY__CERTIFICATE_FILE: `/certs/shop-${at + 1}.crt`,
      NODOSUM_IDENTITY__KEY_FILE: `/certs/shop-${at + 1}.key`,
      NODOSUM_IDENTITY__CA_FILE: '/certs/ca.crt',
      NODOSUM_GOSSIP_KEYS_FILE: '/certs/gossip.key',
      NODOSUM_DATA_DIRECTORY: `/data/shop-${at + 1}`,
    }),
  )
  const areReady = await Promise.all(adminPorts.map(becomesReady))
  const ends = await Promise.all(containers.map((container) => container.stop()))
  const output = containers.map((container) => container.output).join('\n')
  const expect = (isSo: boolean, problem: string): void => {
    if (!isSo) throw new Error(`${problem}:\n${output}`)
  }
  expect(!areReady.includes(false), 'the containers did not become ready')
  expect(ends.join() === 'exit 143,exit 143', `the containers exited with ${ends.join()}`)
  expect(
    output.includes('transport.unavailable') !== hasQuic,
    'the containers use the wrong transports',
  )
  const kept = readdirSync(join(image.root, 'data/shop-1'))
  expect(kept.includes('membership'), 'the volume has no membership file')
}

async function becomesReady(adminPort: number): Promise<boolean> {
  const signal = AbortSignal.timeout(readyWithinMs)
  while (!signal.aborted) {
    const answer = await fetch(`http://127.0.0.1:${adminPort}/readyz`, { signal }).catch(() => null)
    if (answer?.ok === true) return true
    await sleep(100)
  }
  return false
}
