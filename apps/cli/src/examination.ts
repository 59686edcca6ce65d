/** Runs `config` and `doctor` on a node's options, in this process or inside the user's program. */
import type { Environment, NodeOptions } from 'nodosum'
import { invocation } from './invocation.ts'

export type Task = 'config' | 'validate' | 'doctor'

/** The arguments passed to `createNode`. */
export interface Given {
  readonly options: Partial<NodeOptions>
  /** The environment that the program passed, if any. */
  readonly env: Environment | undefined
}

/** Yields JSON-serializable results. */
export async function* examine(task: Task, { options, env }: Given): AsyncGenerator<unknown> {
  // Imported lazily because it is slow to load.
  const { diagnose, explainConfiguration, validateConfiguration } = await import(
    'nodosum/diagnosis'
  )
  if (task === 'config') yield explainConfiguration(options, env, invocation().env)
  else if (task === 'validate') yield await validateConfiguration(options, env, invocation().env)
  else yield* diagnose(options, env)
}
