/**
 * `node.reconfigure` merges its argument into the running configuration, whereas a restart reads the options afresh
 * and lets variables override them. These two rules keep that difference from leaving a node less protected.
 */
import { isDeepStrictEqual } from 'node:util'
import { NodosumError } from '@nodosum/kernel'
import { isPlainObject } from '@nodosum/kernel/internal'
import type { Environment } from '@nodosum/kernel/node'
import { applyEnvironment } from './node-config.ts'
import type { NodeConfig } from './node-options.ts'
import { nodeOptions } from './node-schema.ts'

type Options = Readonly<Record<string, unknown>>
type Group = 'access' | 'identity' | 'revoked'

interface Protection {
  readonly group: Group
  readonly name: string
  /** Whether a value protects at least as well as another. */
  readonly isAsStrict: (value: unknown, other: unknown) => boolean
  /**
   * Set if the option relaxes others of its group. A call that states those anew ends it, unless it repeats it.
   * Replacing the whole group instead would drop `access.join` from a call that only changes the rules.
   */
  readonly endsWith?: (given: Options) => boolean
}

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [])

const includesAll = (list: unknown, items: unknown): boolean =>
  new Set(listOf(list)).isSupersetOf(new Set(listOf(items)))

const laxIf =
  (lax: boolean): Protection['isAsStrict'] =>
  (value, other) =>
    value !== lax || other === lax

const hasCrl = ({ crl }: Options): boolean => crl !== undefined

const protections: readonly Protection[] = [
  {
    group: 'access',
    name: 'dryRun',
    isAsStrict: laxIf(true),
    endsWith: ({ rules }) => rules !== undefined,
  },
  {
    group: 'access',
    name: 'cli',
    isAsStrict: (value, other) => value === false || other !== false,
  },
  {
    group: 'access',
    name: 'join',
    isAsStrict: (value, other) => other === undefined || includesAll(other, value),
  },
  {
    group: 'access',
    name: 'rules',
    // One more rule can close an application, or open it to another caller.
    isAsStrict: (value, other) => listOf(other).length === 0 || isDeepStrictEqual(value, other),
  },
  {
    group: 'identity',
    name: 'watch',
    isAsStrict: laxIf(false),
    endsWith: (given) =>
      ['certificate', 'key', 'ca'].every(
        (part) => (given[part] ?? given[`${part}File`]) !== undefined,
      ),
  },
  { group: 'revoked', name: 'crlRequired', isAsStrict: laxIf(false), endsWith: hasCrl },
  {
    group: 'revoked',
    name: 'crlEveryMs',
    isAsStrict: (value, other) => Number(value) <= Number(other),
    endsWith: hasCrl,
  },
  {
    group: 'revoked',
    name: 'file',
    isAsStrict: (value, other) => other === undefined || value === other,
  },
  ...['crl', 'nodeIds', 'serialNumbers', 'uris'].map(
    (name): Protection => ({ group: 'revoked', name, isAsStrict: includesAll }),
  ),
]

/** Returns the changes, plus the value at a restart for each relaxation that they end. */
export function withEndedRelaxations(
  config: NodeConfig,
  changes: Options,
  environment: Environment,
): Options {
  const result = { ...changes }
  for (const protection of protections) {
    const { group, name, isAsStrict, endsWith } = protection
    const given = result[group]
    if (!isPlainObject(given) || given[name] !== undefined || !endsWith?.(given)) continue
    const current = optionOf(config, protection)
    const { options } = applyEnvironment({}, variablesOf(group, environment))
    const restarted = optionOf(options, protection) ?? defaultOf(protection)
    if (current !== undefined && !isAsStrict(current, restarted))
      result[group] = { ...given, [name]: restarted }
  }
  return result
}

/**
 * Refuses a change that protects less than a variable demands. Ignoring it, as a restart would, could lose a
 * revocation without a word. The files of `_FILE` variables are read again, so a program can reload those.
 *
 * @throws `CONFIG_INVALID`
 */
export function refuseLaxerThanVariables(
  config: NodeConfig,
  next: NodeConfig,
  changes: Options,
  environment: Environment,
): void {
  // The manual's way to discard the known lists, which the next call names again.
  if (isDeepStrictEqual(changes, { revoked: { crl: [] } })) return
  const problems = new Set<string>()
  for (const protection of protections) {
    const { group, name, isAsStrict } = protection
    const value = optionOf(next, protection)
    if (isDeepStrictEqual(optionOf(config, protection), value)) continue
    const set = applyEnvironment({ [group]: next[group] }, variablesOf(group, environment))
    for (const problem of set.problems) problems.add(problem)
    const variable = set.variables.get(`${group}.${name}`) ?? set.variables.get(group)
    if (variable === undefined) continue
    if (isAsStrict(value, optionOf(set.options, protection) ?? defaultOf(protection))) continue
    problems.add(
      `${group}.${name}: may protect less than ${variable}, which overrides it at a restart; leave it out, or change the variable and restart`,
    )
  }
  if (problems.size === 0) return
  const lines = [...problems].map((line) => `  - ${line}`).join('\n')
  throw new NodosumError(
    'ERR_NODOSUM_CONFIG_INVALID',
    `node.reconfigure changed nothing:\n${lines}`,
    { details: { problems: [...problems] } },
  )
}

/** Leaves out the other variables, whose files may be gone by now without harm. */
function variablesOf(group: Group, environment: Environment): Environment {
  const prefix = `NODOSUM_${group.toUpperCase()}_`
  // `trim` also removes a byte order mark.
  const isOfGroup = (name: string): boolean => `${name.trim()}_`.startsWith(prefix)
  return Object.fromEntries(Object.entries(environment).filter(([name]) => isOfGroup(name)))
}

function optionOf(options: Partial<Record<Group, unknown>>, { group, name }: Protection): unknown {
  const values = options[group]
  return isPlainObject(values) ? values[name] : undefined
}

function defaultOf({ group, name }: Protection): unknown {
  return nodeOptions.reference().find(({ path }) => path === `${group}.${name}`)?.default
}
