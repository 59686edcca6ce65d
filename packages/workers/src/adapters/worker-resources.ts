/** The options that no two processes can share, and each worker's values for them. */

import { hash } from 'node:crypto'
import { basename, dirname, join, resolve } from 'node:path'
import type { HostPort } from '@nodosum/kernel'

/** The options that workers compare and derive. They have the meaning of the same options of `createNode`. */
export interface WorkerConfig {
  readonly cluster: string
  readonly listen: HostPort
  readonly nodeId?: string | undefined
  readonly advertise?: { readonly port?: number | undefined } | undefined
  readonly admin?: HostPort | undefined
  readonly dataDirectory?: string | undefined
  readonly audit?: { readonly file: string } | undefined
  readonly identity?:
    | {
        readonly match?: string | undefined
        readonly certificate?: unknown
        readonly certificateFile?: string | undefined
      }
    | undefined
  readonly voters?: unknown
  readonly workers?: boolean | undefined
  readonly takeoverTimeoutMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

export type Resource = 'nodeId' | 'identity' | 'listen' | 'admin' | 'dataDirectory' | 'audit'

/** Two processes with an equal value conflict. */
export type Resources = Readonly<Partial<Record<Resource, string | undefined>>>

/** A worker's number, and the resources that it derives from that number. */
export interface Assignment {
  readonly number: number
  readonly derived: readonly Resource[]
}

export type Derivable = Pick<WorkerConfig, 'nodeId' | 'advertise' | 'dataDirectory'> & {
  readonly listen?: { readonly port?: number | undefined } | undefined
  readonly admin?: { readonly port?: number | undefined } | undefined
  readonly audit?: { readonly file?: string | undefined } | undefined
}

/** The default admin port follows the default node port, so each worker takes two numbers. */
const portStep = 2

export function resourcesOf(config: WorkerConfig): Resources {
  const { nodeId, identity, admin, dataDirectory, audit } = config
  const address = ({ host, port }: { host: string; port: number }): string | undefined =>
    port === 0 ? undefined : `address ${host} ${port}`
  const certificate =
    identity?.certificateFile === undefined
      ? identity?.certificate
      : resolve(identity.certificateFile)
  return {
    nodeId: nodeId && `id ${nodeId}`,
    identity:
      identity?.match === 'cluster' || typeof certificate !== 'string'
        ? undefined
        : hash('sha256', certificate),
    listen: address(config.listen),
    admin: admin && address(admin),
    dataDirectory: dataDirectory === undefined ? undefined : resolve(dataDirectory),
    audit: audit && resolve(audit.file),
  }
}

export function commonResources(one: Resources, other: Resources): Resource[] {
  const names = Object.keys(one) as Resource[]
  return names.filter((name) => one[name] !== undefined && one[name] === other[name])
}

/** Worker 0 keeps every value, so that one process can become several workers, and one again. */
export function deriveOptions<Options extends Derivable>(
  options: Options,
  { number, derived }: Assignment,
): Options {
  if (number === 0) return options
  const { nodeId, listen, advertise, admin, dataDirectory, audit } = options
  const shift = (name: string, given: Derivable['admin']): object | undefined =>
    given?.port ? { [name]: { ...given, port: given.port + number * portStep } } : undefined
  const changes: Record<Resource, unknown> = {
    nodeId: nodeId && { nodeId: `${nodeId}-w${number}` },
    identity: undefined,
    listen: { ...shift('listen', listen), ...shift('advertise', advertise) },
    admin: shift('admin', admin),
    dataDirectory: dataDirectory !== undefined && {
      dataDirectory: workerDirectory(dataDirectory, number),
    },
    audit: audit?.file && {
      audit: {
        ...audit,
        file: join(workerDirectory(dirname(audit.file), number), basename(audit.file)),
      },
    },
  }
  return Object.assign({}, options, ...derived.map((name) => changes[name]))
}

function workerDirectory(parent: string, number: number): string {
  return join(parent, `worker-${number}`)
}

export function isWorkerDirectory(name: string): boolean {
  return /^worker-[1-9]\d*$/.test(name)
}
