/** Sums up the methods of all nodes, and finds those that are far slower on one node than on its peers. */
import { byName } from './format.ts'
import {
  callsOf,
  durationAt,
  type MethodName,
  type MethodReport,
  mergeCalls,
} from './method-report.ts'
import { sumOf } from './samples.ts'

/** The calls of the last 15 minutes. The percentiles are estimated from histograms. */
export interface MethodFigures
  extends Readonly<
    Record<'calls' | 'callsPerS' | 'errors' | 'meanMs' | 'p50Ms' | 'p99Ms' | 'maxMs', number>
  > {
  /** When the first error that still recurs was thrown. */
  readonly failingSinceMs?: number | undefined
}

/** The latest calls of a node that is far slower than its peers. */
export interface Slowness {
  readonly node: string
  readonly sinceMs: number
  readonly medianMs: number
  readonly peersMs: number
}

export interface MethodRow extends MethodName, MethodFigures {
  readonly nodeCount: number
  /** The nodes with errors, those with the most first. */
  readonly failingOn: readonly string[]
  readonly slowOn: readonly Slowness[]
  /** Only if one method was asked for. Those with a problem come first. */
  readonly nodes?: readonly (MethodFigures & { readonly node: string })[] | undefined
}

/** The methods that the running nodes have served in the last 15 minutes. */
export interface ClusterMethods {
  readonly atMs: number
  /** Those with a problem come first. */
  readonly methods: readonly MethodRow[]
  /** The nodes whose calls are not included. */
  readonly missing: readonly string[]
}

export interface NodeMethods {
  readonly node: string
  /** How long it has been measuring, up to 15 minutes. */
  readonly windowMs: number
  readonly methods: readonly MethodReport[]
}

type Share = MethodReport & Omit<NodeMethods, 'methods'>

/**
 * Even its fast calls must take several times as long as the slow ones of a typical peer, so that
 * a method whose duration depends on its input is no problem.
 */
const slow = { factor: 5, byMs: 200, calls: 8, lastingMs: 10_000, shownMs: 120_000 }

/** The shares of each method, which are grouped once for each round of reports. */
export class MethodTable {
  readonly #methods: readonly {
    readonly shares: readonly Share[]
    readonly slowOn: readonly Slowness[]
  }[]

  constructor(nodes: readonly NodeMethods[], atMs: number) {
    const all = nodes.flatMap(({ methods, ...own }) => methods.map((one) => ({ ...one, ...own })))
    const groups = Map.groupBy(all, (one) => `${methodTitle(one)} ${one.kind}`)
    this.#methods = [...groups.values()].map((shares) => ({ shares, slowOn: slowOn(shares, atMs) }))
  }

  get slow(): readonly (MethodName & Slowness)[] {
    return this.#methods.flatMap(({ shares, slowOn: found }) =>
      found.map((one) => ({ ...nameOf(shares), ...one })),
    )
  }

  /** @param method selects untyped calls if it is empty */
  rows({
    application,
    method,
  }: Partial<Record<'application' | 'method', string | undefined>>): MethodRow[] {
    const isWanted = (name: MethodName): boolean =>
      name.application === (application ?? name.application) &&
      (method === undefined || method === (name.method ?? ''))
    const rank = (row: MethodRow): number =>
      -2 * Math.sign(row.slowOn.length) - Math.sign(row.errors)
    return this.#methods
      .filter(({ shares }) => isWanted(nameOf(shares)))
      .map(({ shares, slowOn: found }) => rowOf(shares, found, method !== undefined))
      .sort((one, other) => rank(one) - rank(other) || byName(methodTitle(one), methodTitle(other)))
  }
}

export function methodTitle({ application, method }: Omit<MethodName, 'kind'>): string {
  return method === null ? application : `${application}/${method}`
}

function nameOf(shares: readonly Share[]): MethodName {
  const { application, method, kind } = shares[0] as Share
  return { application, method, kind }
}

function rowOf(
  shares: readonly Share[],
  found: readonly Slowness[],
  withNodes: boolean,
): MethodRow {
  const isSlow = ({ node }: Share): number => Number(found.some((one) => one.node === node))
  const failing = shares
    .filter(({ errors }) => withNodes || errors > 0)
    .sort((a, b) => b.errors - a.errors || byName(a.node, b.node))
  return {
    ...nameOf(shares),
    ...figuresOf(shares),
    nodeCount: shares.length,
    failingOn: failing.flatMap(({ node, errors }) => (errors > 0 ? node : [])),
    slowOn: found,
    ...(withNodes && {
      nodes: failing
        .sort((one, other) => isSlow(other) - isSlow(one))
        .map((one) => ({ node: one.node, ...figuresOf([one]) })),
    }),
  }
}

function figuresOf(shares: readonly Share[]): MethodFigures {
  const all = mergeCalls(shares)
  const calls = callsOf(all)
  const rates = shares.map((one) => ({ perS: (1_000 * callsOf(one)) / one.windowMs }))
  const starts = shares.flatMap(({ failingSinceMs }) => failingSinceMs ?? [])
  return {
    calls,
    callsPerS: sumOf(rates, 'perS'),
    errors: all.errors,
    meanMs: all.sumMs / Math.max(1, calls),
    p50Ms: durationAt(all, 0.5),
    p99Ms: durationAt(all, 0.99),
    maxMs: all.maxMs,
    ...(starts.length > 0 && { failingSinceMs: Math.min(...starts) }),
  }
}

function slowOn(shares: readonly Share[], atMs: number): Slowness[] {
  // A stream lasts for as long as its consumer likes.
  if (shares[0]?.kind === 'stream') return []
  const suspects = shares.filter(
    ({ latest, lastMs, steadySinceMs }) =>
      latest.calls >= slow.calls &&
      latest.lowMs >= slow.byMs &&
      lastMs - steadySinceMs >= slow.lastingMs &&
      atMs - lastMs < slow.shownMs,
  )
  if (suspects.length === 0) return []
  const fastestFirst = shares
    .filter((one) => callsOf(one) >= slow.calls && atMs - one.lastMs < slow.shownMs)
    .map((one) => ({ ...one, highMs: Math.max(one.latest.highMs, durationAt(one, 0.9)) }))
    .sort((one, other) => one.highMs - other.highMs)
  return suspects.flatMap(({ node, latest: { lowMs, medianMs }, steadySinceMs: sinceMs }) => {
    const peers = fastestFirst.filter((one) => one.node !== node)
    const typical = peers[Math.floor((peers.length - 1) / 2)]
    if (typical === undefined) return []
    const isSlow = lowMs >= Math.max(slow.factor * typical.highMs, typical.highMs + slow.byMs)
    return isSlow ? { node, sinceMs, medianMs, peersMs: typical.latest.medianMs } : []
  })
}
