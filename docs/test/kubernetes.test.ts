import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as certManager from '@kubernetes-models/cert-manager/cert-manager.io/v1'
import { generateGossipKey, generateSecret } from '@nodosum/security'
import * as apps from 'kubernetes-models/apps/v1'
import * as networking from 'kubernetes-models/networking.k8s.io/v1'
import * as policy from 'kubernetes-models/policy/v1'
import * as core from 'kubernetes-models/v1'
import { expect, it, onTestFinished, vi } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { issue } from '../../packages/security/test/certificates.ts'
import { freePorts } from '../../tools/test-support/src/free-ports.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { requirePrograms } from '../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'

const deploy = join(import.meta.dirname, '../deploy')
const postgres = onePostgres()

/** Schemas by version and kind. */
const models: Readonly<Record<string, object>> = {
  v1: core,
  'apps/v1': apps,
  'cert-manager.io/v1': certManager,
  'networking.k8s.io/v1': networking,
  'policy/v1': policy,
}

type Model = new (manifest: Manifest) => { validate(): void }

/** The manifest fields that these tests read. */
interface Manifest {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string }
  // biome-ignore lint/suspicious/noExplicitAny: each kind has another one, which its schema checks.
  readonly spec: any
}

function scratch(): string {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-kubernetes-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

const secrets = {
  'gossip.key': generateGossipKey(),
  'read.token': 'r'.repeat(32),
  'operate.token': 'o'.repeat(32),
}

/** Returns the manifests that `kubectl apply -k` would send. */
function rendered(folder = 'kubernetes'): Manifest[] {
  requirePrograms('kubectl')
  const directory = scratch()
  cpSync(join(deploy, folder), directory, { recursive: true })
  for (const [name, text] of Object.entries(secrets)) writeFileSync(join(directory, name), text)
  writeFileSync(join(directory, '.env'), 'DATABASE_URL=url\nNODOSUM_SECRET=secret\n')
  const text = execFileSync('kubectl', ['kustomize', directory], { encoding: 'utf8' })
  return parseAllDocuments(text).map((document) => document.toJS() as Manifest)
}

function containerOf(manifests: readonly Manifest[]) {
  return manifests.find(({ spec }) => spec?.template)?.spec.template.spec.containers[0]
}

it.each([
  ['kubernetes', ['Certificate', 'Certificate', 'Issuer', 'Issuer', 'StatefulSet']],
  ['postgres', ['Deployment']],
])('the manifests in %s match their schemas, and allow every port of the pod', (folder, kinds) => {
  const manifests = rendered(folder)
  expect(manifests.map(({ kind }) => kind).sort()).toEqual(
    [...kinds, 'NetworkPolicy', 'PodDisruptionBudget', 'Secret', 'Service'].sort(),
  )
  for (const manifest of manifests) {
    const { apiVersion, kind } = manifest
    const { [kind]: Model } = models[apiVersion] as Readonly<Record<string, Model>>
    expect(() => new (Model as Model)(manifest).validate(), kind).not.toThrow()
  }
  const ingress = manifests.find(({ kind }) => kind === 'NetworkPolicy')?.spec.ingress
  expect(ingress).toContainEqual({ ports: [{ port: 'http', protocol: 'TCP' }] })
  const allowed = ingress.flatMap(({ ports }: { ports: unknown[] }) => ports)
  const pod = manifests.find(({ spec }) => spec?.template)?.spec.template.metadata
  expect(allowed).toContainEqual({
    port: Number(pod.annotations['prometheus.io/port']),
    protocol: 'TCP',
  })
  for (const { name, containerPort, protocol } of containerOf(manifests).ports) {
    expect(allowed).toContainEqual({ port: name === 'http' ? name : containerPort, protocol })
  }
})

/** Builds a container's environment, with its volumes mapped to a local directory. */
function environmentOf(pod: string, volumes: string, manifests: readonly Manifest[]) {
  const container = containerOf(manifests)
  const fields: Record<string, string> = { 'metadata.name': pod, 'metadata.namespace': 'prod' }
  const variables: Record<string, string> = {}
  for (const { name, value, valueFrom } of container.env) {
    const text: string = value ?? fields[valueFrom.fieldRef.fieldPath]
    const isMounted = container.volumeMounts.some(({ mountPath }: { mountPath: string }) =>
      text.startsWith(mountPath),
    )
    variables[name] = isMounted ? join(volumes, text) : text
  }
  return { container, variables }
}

it('the pods in the manifests form a cluster, respond to probes, and exit in time', async () => {
  const manifests = rendered()
  const certificate = manifests.find(({ spec }) => spec?.uris !== undefined)?.spec
  const dates = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 86_400_000 }
  const ca = await issue({ ...dates, ca: true, subject: 'CN=shop CA' })
  const { uris, commonName } = certificate
  const leaf = await issue({ ...dates, uris, subject: `CN=${commonName}`, issuer: ca })

  const ports = await freePorts(4)
  const pods = ['shop-0', 'shop-1'].map((pod, at) => {
    const volumes = scratch()
    const { container, variables } = environmentOf(pod, volumes, manifests)
    const files = { 'tls.crt': leaf.pem, 'tls.key': leaf.keyPem, 'ca.crt': ca.pem }
    for (const [directory, texts] of [
      ['run/certificate', files],
      ['run/secrets/shop', secrets],
      ['data', {}],
    ] as const) {
      mkdirSync(join(volumes, directory), { recursive: true, mode: 0o700 })
      for (const [name, text] of Object.entries(texts)) {
        writeFileSync(join(volumes, directory, name), text, { mode: 0o600 })
      }
    }
    // Both pods run on one machine, without DNS records.
    const { NODOSUM_DISCOVERY__KUBERNETES__SERVICE: service, ...own } = variables
    expect(service).toBe(manifests.find(({ kind }) => kind === 'Service')?.metadata.name)
    delete own.NODOSUM_DISCOVERY__KUBERNETES__NAMESPACE
    const environment = {
      ...own,
      NODOSUM_DISCOVERY__SEEDS: `127.0.0.1:${ports[0]},127.0.0.1:${ports[1]}`,
      NODOSUM_LISTEN__HOST: '127.0.0.1',
      NODOSUM_LISTEN__PORT: String(ports[at]),
      NODOSUM_ADMIN__PORT: String(ports[at + 2]),
    }
    const program = spawn(process.execPath, [...packageFlags, join(deploy, 'main.mjs')], {
      env: { PATH: process.env.PATH, ...environment },
      stdio: 'inherit',
    })
    onTestFinished(() => void program.kill('SIGKILL'))
    return { program, container, url: `http://127.0.0.1:${ports[at + 2]}` }
  })

  const probe = async (url: string, { httpGet }: { httpGet: { path: string } }): Promise<number> =>
    (await fetch(url + httpGet.path)).status
  for (const { container, url } of pods) {
    for (const name of ['startupProbe', 'readinessProbe', 'livenessProbe']) {
      await vi.waitFor(async () => expect(await probe(url, container[name])).toBe(200), patienceMs)
    }
    const headers = { authorization: `Bearer ${secrets['read.token']}` }
    expect((await fetch(`${url}/api/v1/cluster`)).status).toBe(401)
    const drain = `${url}/api/v1/members/shop-0/drain`
    expect((await fetch(drain, { method: 'POST' })).status).toBe(401)
    expect((await fetch(drain, { method: 'POST', headers })).status).toBe(403)
    const operator = { headers: { authorization: `Bearer ${secrets['operate.token']}` } }
    expect((await fetch(`${url}/debug/profile?seconds=0.1`, operator)).status).toBe(200)
    const metrics = await (await fetch(`${url}/metrics`)).text()
    expect(metrics).toMatch(/^nodosum_cluster_members\{[^}]*alive[^}]*\} 2$/m)
  }
  const ends = pods.map(async ({ program }) => {
    program.kill('SIGTERM')
    return await (once(program as ChildProcess, 'exit') as Promise<unknown[]>)
  })
  expect(await Promise.all(ends)).toEqual([
    [null, 'SIGTERM'],
    [null, 'SIGTERM'],
  ])
})

it('the pods of the Deployment form a cluster on an empty database, and respond to probes', async () => {
  const container = containerOf(rendered('postgres'))
  const env = {
    DATABASE_URL: (await postgres()).url(),
    NODOSUM_SECRET: generateSecret(),
    // Both pods run on one machine.
    NODOSUM_LISTEN__HOST: '127.0.0.1',
    NODOSUM_LISTEN__PORT: '0',
  }
  const ports = await freePorts(4)
  const urls = ports.slice(0, 2).map((port, at) => {
    const program = spawn(process.execPath, [...packageFlags, join(deploy, 'postgres/main.mjs')], {
      env: { ...env, PORT: String(port), METRICS_PORT: String(ports[at + 2]) },
      stdio: 'inherit',
    })
    onTestFinished(() => void program.kill('SIGKILL'))
    return `http://127.0.0.1:${port}`
  })
  for (const url of urls) {
    await vi.waitFor(async () => expect(await (await fetch(url)).text()).toBe('2 nodes\n'), 90_000)
    for (const name of ['startupProbe', 'readinessProbe', 'livenessProbe']) {
      await vi.waitFor(async () => {
        const response = await fetch(url + container[name].httpGet.path)
        expect([response.status, await response.text()]).toEqual([200, ''])
      }, 60_000)
    }
  }
  const metrics = await (await fetch(`http://127.0.0.1:${ports[2]}/metrics`)).text()
  expect(metrics).toContain('nodosum_store_shared{cluster="shop"} 1')
})
