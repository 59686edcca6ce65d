import type { HeapProfiler, Profiler, Runtime } from 'node:inspector'
import { gzipSync } from 'node:zlib'
import {
  Function as Code,
  Line,
  Location,
  Profile,
  Sample,
  StringTable,
  ValueType,
} from 'pprof-format'

/** Collects stacks with their values and writes them as a gzipped pprof profile. */
class PprofWriter {
  readonly #strings = new StringTable()
  readonly #functions: Code[] = []
  readonly #locations = new Map<string, Location>()
  readonly #samples: Sample[] = []

  /** @param stack innermost frame first */
  add(stack: readonly Runtime.CallFrame[], value: readonly number[]): void {
    const locationId = stack.map((frame) => this.#locationOf(frame).id)
    this.#samples.push(new Sample({ locationId, value: [...value] }))
  }

  write(values: readonly (readonly [type: string, unit: string])[]): Uint8Array {
    const sampleType = values.map(
      ([type, unit]) =>
        new ValueType({ type: this.#strings.dedup(type), unit: this.#strings.dedup(unit) }),
    )
    const profile = new Profile({
      sampleType,
      sample: this.#samples,
      location: [...this.#locations.values()],
      function: this.#functions,
      stringTable: this.#strings,
    })
    return gzipSync(profile.encode())
  }

  #locationOf({ functionName, url, lineNumber }: Runtime.CallFrame): Location {
    const name = functionName === '' ? '(anonymous)' : functionName
    const key = `${name} ${url} ${lineNumber}`
    const known = this.#locations.get(key)
    if (known !== undefined) return known
    const code = new Code({
      id: this.#functions.length + 1,
      name: this.#strings.dedup(name),
      systemName: this.#strings.dedup(name),
      filename: this.#strings.dedup(url),
      startLine: lineNumber + 1,
    })
    const line = [new Line({ functionId: code.id, line: lineNumber + 1 })]
    const added = new Location({ id: this.#locations.size + 1, line })
    this.#functions.push(code)
    this.#locations.set(key, added)
    return added
  }
}

/** Converts a V8 CPU profile to the format of `go tool pprof`. */
export function cpuPprof({ nodes, samples = [], timeDeltas = [] }: Profiler.Profile): Uint8Array {
  const parents = new Map<number, Profiler.ProfileNode>()
  const byId = new Map(nodes.map((node) => [node.id, node]))
  for (const node of nodes) for (const child of node.children ?? []) parents.set(child, node)
  const spent = new Map<number, { hits: number; microseconds: number }>()
  for (const [index, id] of samples.entries()) {
    const sum = spent.getOrInsert(id, { hits: 0, microseconds: 0 })
    sum.hits += 1
    sum.microseconds += Math.max(0, timeDeltas[index] ?? 0)
  }
  const writer = new PprofWriter()
  for (const [id, { hits, microseconds }] of spent) {
    const stack: Runtime.CallFrame[] = []
    for (let node = byId.get(id); node !== undefined; node = parents.get(node.id)) {
      // The root node represents the thread, not a call.
      if (parents.has(node.id)) stack.push(node.callFrame)
    }
    writer.add(stack, [hits, microseconds * 1_000])
  }
  return writer.write([
    ['samples', 'count'],
    ['cpu', 'nanoseconds'],
  ])
}

/** Converts a V8 sampling heap profile (live allocations) to the pprof format. */
export function heapPprof({ head }: HeapProfiler.SamplingHeapProfile): Uint8Array {
  const writer = new PprofWriter()
  const visit = (
    node: HeapProfiler.SamplingHeapProfileNode,
    above: readonly Runtime.CallFrame[],
  ): void => {
    const stack = node === head ? above : [node.callFrame, ...above]
    if (node.selfSize > 0) writer.add(stack, [node.selfSize])
    for (const child of node.children) visit(child, stack)
  }
  visit(head, [])
  return writer.write([['inuse_space', 'bytes']])
}
