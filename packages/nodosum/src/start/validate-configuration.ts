import { access, constants, mkdtemp, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { isNodosumError, NodosumError, silentLogger } from '@nodosum/kernel'
import type { Environment } from '@nodosum/kernel/node'
import { Monitoring } from '../admin/monitoring.ts'
import {
  type ConfigurationExplanation,
  explainConfiguration,
} from '../config/explain-configuration.ts'
import { nodeConfig } from '../config/node-config.ts'
import type { NodeConfig, NodeOptions } from '../config/node-options.ts'
import { Cleanup } from '../wiring/cleanup.ts'
import { systemPorts } from '../wiring/node-ports.ts'
import { wireLayers } from '../wiring/wire-layers.ts'

/**
 * Extends `explainConfiguration` with a dry run of `createNode`, which loads certificates, secrets, revocations
 * and transports. It listens on free loopback ports, contacts no node and opens no store, so it can run
 * beside the node itself.
 */
export async function validateConfiguration(
  options: Partial<NodeOptions>,
  environment: Environment | undefined,
  present: Environment = {},
): Promise<ConfigurationExplanation> {
  const explained = explainConfiguration(options, environment, present)
  if (explained.problems.length > 0) return explained
  try {
    await dryRun(nodeConfig(options, environment))
    if (options.store === undefined) return explained
    const unchecked =
      'store: the database was not contacted, so its address and permissions are unchecked'
    return { ...explained, warnings: [...explained.warnings, unchecked] }
  } catch (error) {
    if (!isNodosumError(error)) throw error
    const problems = (error.details.problems as readonly string[] | undefined) ?? [error.message]
    return { ...explained, problems, options: [] }
  }
}

const anyLoopbackPort = { host: '127.0.0.1', port: 0 } as const

/**
 * Builds a node with the wiring of `createNode`, and closes it instead of joining. A check that a layer makes
 * at start-up is therefore also made here.
 *
 * @throws the error that `createNode` would reject with
 */
async function dryRun(config: NodeConfig): Promise<void> {
  const cleanup = new Cleanup()
  try {
    const ports = { ...systemPorts(), openLocks: () => undefined }
    const layers = await wireLayers(await isolate(config, cleanup), silentLogger, ports)
    cleanup.add(() => layers.cleanup.run())
    if (config.admin === undefined) return
    const monitoring = new Monitoring(ports.scheduler)
    monitoring.listening(layers)
    const admin = await monitoring.admin()
    await (await admin.listen({ ...config.admin, ...anyLoopbackPort })).close()
  } finally {
    await cleanup.run()
  }
}

/** Replaces the ports, files and databases that a running node may own. */
async function isolate(config: NodeConfig, cleanup: Cleanup): Promise<NodeConfig> {
  const { profile, dataDirectory, developmentDirectory, audit } = config
  const standIn = async (directory: string | undefined): Promise<string> =>
    (await ifUncreatable(directory)) ?? (await temporaryDirectory(cleanup))
  const keepsAuditFile =
    audit === undefined || (await ifUncreatable(dirname(audit.file))) !== undefined
  return {
    ...config,
    listen: anyLoopbackPort,
    store: undefined,
    voters: undefined,
    dataDirectory: await ifUncreatable(dataDirectory),
    developmentDirectory:
      profile === 'development' ? await standIn(developmentDirectory) : undefined,
    audit: keepsAuditFile
      ? audit
      : { ...audit, file: join(await temporaryDirectory(cleanup), 'audit') },
  }
}

/**
 * Returns the path if it is not a directory and cannot become one. The dry run can do no harm there, so it
 * keeps the path and fails as the node would.
 */
async function ifUncreatable(directory: string | undefined): Promise<string | undefined> {
  if (directory === undefined) return undefined
  const wanted = resolve(directory)
  for (let path = wanted; ; path = dirname(path)) {
    const found = await stat(path).catch(() => null)
    if (found === null && path !== dirname(path)) continue
    if (found?.isDirectory() !== true) return directory
    if (path === wanted) return undefined
    return await access(path, constants.W_OK).then(
      () => undefined,
      () => directory,
    )
  }
}

async function temporaryDirectory(cleanup: Cleanup): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'nodosum-')).catch((cause: Error) => {
    const message = `the dry run needs a temporary directory: ${cause.message}; set TMPDIR`
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, { cause })
  })
  cleanup.add(() => rm(directory, { recursive: true, force: true }))
  return directory
}
