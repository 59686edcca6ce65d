import { isNodosumError } from '@nodosum/kernel'
import type { Environment } from '@nodosum/kernel/node'
import {
  type ConfigurationExplanation,
  explainConfiguration,
} from '../config/explain-configuration.ts'
import { nodeConfig } from '../config/node-config.ts'
import type { NodeOptions } from '../config/node-options.ts'
import { dryRun } from './dry-run.ts'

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
