import type { Discovery, Found } from '../discovery.ts'
import { discoveryOptions } from '../options.ts'
import { abortable } from './abortable.ts'
import { type HostListOptions, HostLookup } from './host-lookup.ts'
import { nothingFrom, type Problem, parseEntries, resolveSeeds } from './resolve-seeds.ts'
import { configError, requirePort } from './seed-address.ts'
import { textOrProblem } from './small-file.ts'

/** Options of {@link fileDiscovery}. */
export interface FileDiscoveryOptions extends HostListOptions {
  /**
   * Path of a text file with one `host:port` per line (`#` starts a comment), or of a JSON file with an array
   * of `host:port` strings or `{ host, port }` objects. UTF-8, or UTF-16 with a byte order mark.
   */
  readonly file: string
}

/**
 * Finds members listed in a file. Each lookup re-reads the file, so it can be replaced at any time, including
 * by a rename or a symbolic link. Invalid lines are skipped.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID for an empty path or an invalid port
 */
export function fileDiscovery(options: FileDiscoveryOptions): Discovery {
  const { file, defaultPort } = options
  const limits = discoveryOptions.parse(options.options)
  requirePort(defaultPort)
  if (typeof file !== 'string' || file === '') {
    throw configError('discovery.file must be the path of a file')
  }
  const lookup = new HostLookup(options.lookup)
  const findOnce = async (signal: AbortSignal): Promise<Found> => {
    const read = await textOrProblem(file, limits.fileBytesMax)
    if ('reason' in read) return nothingFrom(file, read)
    const { text } = read
    const entries = isJson(text) ? jsonEntries(text) : lineEntries(text)
    if (!Array.isArray(entries)) return nothingFrom(file, entries as Problem)
    const values = entries.map(({ value }) => value)
    const where = (at: number): string => entries[at]?.where ?? `entry ${at}`
    const { seeds, problems } = parseEntries(values, defaultPort, limits.addressesMax, where)
    const from = `${seeds.length} of ${entries.length} entries of ${file}`
    if (problems.length > 0 && read.problem !== null) {
      problems.unshift({ reason: 'malformed', text: read.problem })
    }
    return await resolveSeeds(seeds, lookup, limits, signal, { from, problems })
  }
  return {
    find: (signal) => abortable(signal, () => findOnce(signal)),
    countTables: (tables) => lookup.countTables(tables),
  }
}

interface Entry {
  readonly value: unknown
  readonly where: string
}

/** Detects JSON. A bracketed IPv6 address also starts with `[`, but never continues with `"`, `{` or `]`. */
function isJson(text: string): boolean {
  return /^\s*(?:\{|\[\s*["{\]])/.test(text)
}

function jsonEntries(text: string): readonly Entry[] | Problem {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (error) {
    return { reason: 'malformed', text: `invalid JSON: ${(error as Error).message.slice(0, 120)}` }
  }
  if (!Array.isArray(value)) {
    return { reason: 'malformed', text: 'expected a JSON array of "host:port" or { host, port }' }
  }
  return value.map((entry: unknown, at) => ({ value: entry, where: `entry ${at}` }))
}

function lineEntries(text: string): readonly Entry[] {
  return text
    .split('\n')
    .map((line, at) => ({ value: line.replace(/#.*/, '').trim(), where: `line ${at + 1}` }))
    .filter(({ value }) => value !== '')
}
