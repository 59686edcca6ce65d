import { isPlainObject } from '../core/any-realm.ts'
import { redactLocation } from '../core/redact-text.ts'
import { closestKey } from '../options/closest-key.ts'
import { alternatives, type SchemaNode } from '../options/schema-node.ts'
import { variableProblem } from '../options/variable-syntax.ts'
import { type Read, readValue, shellProblem } from '../options/variable-value.ts'
import { decodeText } from './decode-text.ts'
import { readSmallFileSync } from './read-small-file.ts'

/** Variables by name, such as `process.env`. */
export type Environment = Readonly<Record<string, string | undefined>>

/** The result of applying environment variables to options. */
interface Overrides {
  /** The given options, overridden by the variables. */
  readonly options: Record<string, unknown>
  /** Maps an option path to the variable that set it. */
  readonly variables: ReadonlyMap<string, string>
  readonly problems: readonly string[]
  /** Maps a variable whose value or file is blank to a warning. */
  readonly warnings: ReadonlyMap<string, string>
  /** If empty values were ignored, the result that they would have given. */
  readonly withEmpty?: Overrides
}

const prefix = 'NODOSUM_'

/** A variable with this suffix names a file that contains the value. */
const fileSuffix = '_FILE'

const fileBytesMax = 65_536

/** Variables of the CLI. They are not node options, but may be set in a node's environment. */
const cliVariables: ReadonlySet<string> = new Set([
  'NODOSUM_URL',
  'NODOSUM_TOKEN',
  'NODOSUM_TOKEN_FILE',
])

/** Matches the variables that Kubernetes injects if a Service name begins with "nodosum". */
const injected = /^NODOSUM_([A-Z0-9]+_)*(SERVICE_|PORT_\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?$)/
const injectedPort = /^NODOSUM_([A-Z0-9]+_)*PORT(_.*)?$/

/**
 * Overrides options with environment variables. `NODOSUM_LISTEN__PORT=7000` sets `listen.port`: two
 * underscores separate levels, and one separates camelCase words. `NODOSUM_GOSSIP_KEYS_FILE` names a file
 * that contains the value. Lists are separated by commas or spaces, and objects are JSON. Empty variables are
 * ignored.
 *
 * @param schema the JSON Schema of the options, or a function that returns it if a variable is set
 * @param watchedKeys for each option that watches the file in its `file` property, the keys that it reads from
 * there. The option's `_FILE` variable sets that property, instead of reading those keys once.
 * @param protections the paths of the options that an empty file or a blank variable must not override
 * @param vital the paths of the lists for which an empty file or a blank variable is an error
 */
export function withEnvironment(
  given: Readonly<Record<string, unknown>>,
  environment: Environment,
  schema: unknown,
  watchedKeys: Readonly<Record<string, readonly string[]>> = {},
  protections: readonly string[] = [],
  vital: readonly string[] = [],
): Overrides {
  let root: SchemaNode | undefined
  const options = { ...given }
  const variables = new Map<string, string>()
  const problems: string[] = []
  const warnings = new Map<string, string>()
  const ignored = new Map<string, unknown>()
  const present = optionVariables(environment)
  for (const [name, text] of present) {
    root ??= (typeof schema === 'function' ? schema() : schema) as SchemaNode
    const found = lookUp(root, name)
    if (found === null) {
      if (!isInjected(name, text)) problems.push(unknownVariable(name, root))
      continue
    }
    const path = found.path.join('.')
    const earlier = variables.get(path)
    if (earlier !== undefined) {
      problems.push(`${name}: ${earlier} sets ${path} too; remove one of them`)
      continue
    }
    const content = found.isFile ? contentOf(text) : { value: text }
    const read = 'problem' in content ? content : readValue(content.value, found.nodes, path)
    const mistake = mistakeIn(text, found, content, read)
    if (mistake !== undefined) {
      variables.set(path, name)
      problems.push(`${name}: ${mistake}`)
      continue
    }
    const isEmpty = 'value' in content && content.value.trim() === ''
    const emptiness = `${found.isFile ? `the file ${text}` : 'the value'} is empty`
    if (isEmpty && vital.includes(path)) {
      problems.push(`${name}: ${emptiness}; to have no ${path}, write []`)
      continue
    }
    if (isEmpty) warnings.set(name, emptiness)
    const isWatchable = found.isFile && !present.has(variableOf([...found.path, 'file']))
    const watched = isWatchable ? watchedOption(text, read, watchedKeys[path]) : null
    if (watched !== null) {
      for (const [key, value] of watched) setPath(options, [...found.path, key], value)
      variables.set(`${path}.file`, name)
      if (watched.length > 1) variables.set(path, name)
      continue
    }
    variables.set(path, name)
    if ('problem' in read) problems.push(`${name}: ${read.problem}`)
    else if (isEmpty && protections.includes(path)) ignored.set(path, read.value)
    else setPath(options, found.path, read.value)
  }
  const overrides = { options, variables, problems, warnings }
  return ignored.size === 0 ? overrides : noteIgnored(overrides, ignored)
}

/** Finds shell syntax in a value, or in the name of a file. A file that can be read has the right name. */
function mistakeIn(text: string, found: Found, content: Read, read: Read): string | undefined {
  if (found.isFile) return 'problem' in content ? variableProblem(text, 'plain') : undefined
  return 'value' in read ? shellProblem(text, read.value, found.path.join('.')) : undefined
}

/** @param ignored the empty values that were not applied, by option path */
function noteIgnored(overrides: Overrides, ignored: ReadonlyMap<string, unknown>): Overrides {
  const withEmpty = { ...overrides, options: { ...overrides.options } }
  const [variables, warnings] = [new Map(overrides.variables), new Map(overrides.warnings)]
  for (const [path, value] of ignored) {
    setPath(withEmpty.options, path.split('.'), value)
    const name = variables.get(path) as string
    warnings.set(name, `${warnings.get(name)}, so it is ignored and does not set ${path}`)
    variables.delete(path)
  }
  return { ...overrides, variables, warnings, withEmpty }
}

/** Returns the non-empty option variables, sorted by name and without what an env file from Windows adds. */
function optionVariables(environment: Environment): ReadonlyMap<string, string> {
  const variables = new Map<string, string>()
  for (const [key, value] of Object.entries(environment).toSorted(byName)) {
    // `node --env-file` leaves the file's byte order mark in the first name. A real variable overrides the file.
    const name = key.replace(/^\uFEFF/, '')
    if (!name.startsWith(prefix) || cliVariables.has(name) || variables.has(name)) continue
    const text = String(value || '').replace(/^\uFEFF|(?<![\r\n])[\r\n]+$/g, '')
    if (text !== '') variables.set(name, text)
  }
  return variables
}

/** Returns the variable name for an option path. */
function variableOf(path: readonly string[]): string {
  return prefix + path.map(segmentOf).join('__')
}

interface Found {
  readonly path: readonly string[]
  readonly nodes: readonly SchemaNode[]
  readonly isFile: boolean
}

/** Finds a variable's option. Tries the full name first, as `_FILE` can be part of it (`keyFile`). */
function lookUp(root: SchemaNode, name: string): Found | null {
  const direct = descend(root, name.slice(prefix.length).split('__'))
  if (direct !== null) return { ...direct, isFile: false }
  if (!name.endsWith(fileSuffix)) return null
  const named = name.slice(prefix.length, -fileSuffix.length)
  const inFile = descend(root, named.split('__'))
  return inFile === null ? null : { ...inFile, isFile: true }
}

function descend(root: SchemaNode, segments: readonly string[]): Omit<Found, 'isFile'> | null {
  let nodes = alternatives(root)
  const path: string[] = []
  for (const segment of segments) {
    const next = nodes.flatMap((node) => childOf(node, segment))
    const [first] = next
    if (first === undefined) return null
    path.push(first.key)
    nodes = next.flatMap(({ node }) => alternatives(node))
  }
  return { path, nodes }
}

function childOf(node: SchemaNode, segment: string): { key: string; node: SchemaNode }[] {
  const known = Object.entries(node.properties ?? {}).find(([key]) => segmentOf(key) === segment)
  if (known !== undefined) return [{ key: known[0], node: known[1] }]
  const { additionalProperties } = node
  if (typeof additionalProperties !== 'object' || segment === '') return []
  // Tag names keep their spelling; option names are camelCase.
  const isUserKey = additionalProperties.type !== undefined
  return [{ key: isUserKey ? segment : camelCase(segment), node: additionalProperties }]
}

/** Converts `dataDirectory` to DATA_DIRECTORY. */
function segmentOf(key: string): string {
  return key.replace(/([a-z0-9])([A-Z])/g, '$1_$2').toUpperCase()
}

function camelCase(segment: string): string {
  return segment.toLowerCase().replace(/_([a-z0-9])/g, (_, letter: string) => letter.toUpperCase())
}

/**
 * Returns the properties that make an option watch a file, or null if the file is read once. The watcher reports
 * an unusable file, and has its own size limit.
 */
function watchedOption(
  file: string,
  read: Read,
  keys: readonly string[] | undefined,
): [string, unknown][] | null {
  const content = 'value' in read && isPlainObject(read.value) ? read.value : {}
  if (keys === undefined || 'file' in content) return null
  return Object.entries({ ...content, file }).filter(([key]) => !keys.includes(key))
}

function contentOf(file: string): { value: string } | { problem: string } {
  try {
    const { text, problem } = decodeText(readSmallFileSync(file, fileBytesMax))
    return problem === null ? { value: text.trim() } : { problem: `${file}: ${problem}` }
  } catch (error) {
    return { problem: redactLocation(`${file} cannot be read: ${(error as Error).message}`, file) }
  }
}

/** Sets a nested value. Copies the objects along the path, to avoid mutating the caller's options. */
function setPath(options: Record<string, unknown>, path: readonly string[], value: unknown): void {
  let target = options
  for (const key of path.slice(0, -1)) {
    const inner = target[key]
    const isObject = typeof inner === 'object' && inner !== null && !Array.isArray(inner)
    const copy: Record<string, unknown> = isObject ? { ...inner } : {}
    target[key] = copy
    target = copy
  }
  target[path.at(-1) as string] = value
}

function isInjected(name: string, text: string): boolean {
  return injected.test(name) || (injectedPort.test(name) && /^(tcp|udp|sctp):\/\//.test(text))
}

function unknownVariable(name: string, root: SchemaNode): string {
  // Strip the common prefix, or all names would look similar.
  const known = variablesOf(root, []).map((variable) => variable.slice(prefix.length))
  const guess = closestKey(name.slice(prefix.length), known)
  if (guess !== undefined) return `${name}: unknown option, did you mean ${prefix}${guess}?`
  return `${name}: unknown option; the prefix ${prefix} is reserved for options`
}

function variablesOf(node: SchemaNode, path: readonly string[]): string[] {
  const inner = alternatives(node).flatMap(({ properties }) =>
    Object.entries(properties ?? {}).flatMap(([key, child]) => variablesOf(child, [...path, key])),
  )
  return path.length === 0 ? inner : [variableOf(path), ...inner]
}

function byName([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number {
  return a < b ? -1 : 1
}
