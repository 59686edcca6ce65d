import { toJson } from './json-values.ts'

const valuesMax = 100
const depthMax = 8
const textMax = 200
const lineMax = 120
const more = '…'

/** Returns a truncated JSON preview of a payload. Its cost is bounded regardless of the payload size. */
export function payloadPreview(payload: unknown): unknown {
  let left = valuesMax
  const visit = (value: unknown, depth: number): unknown => {
    left -= 1
    if (typeof value === 'string') return cut(value)
    if (value instanceof Uint8Array) {
      const shown = toJson(value.subarray(0, textMax))
      return value.length > textMax ? [shown, more] : shown
    }
    if (typeof value !== 'object' || value === null || value instanceof Date) return toJson(value)
    if (depth === depthMax) return more
    if (Array.isArray(value)) return items(value, depth)
    const shown: Record<string, unknown> = {}
    for (const key in value) {
      if (left <= 0) return { ...shown, [more]: more }
      Object.defineProperty(shown, cut(key), {
        value: visit((value as Record<string, unknown>)[key], depth + 1),
        enumerable: true,
        configurable: true,
      })
    }
    return shown
  }
  const items = (values: readonly unknown[], depth: number): unknown[] => {
    const shown: unknown[] = []
    for (const value of values) {
      if (left <= 0) return [...shown, more]
      shown.push(visit(value, depth + 1))
    }
    return shown
  }
  return visit(payload, 0)
}

/** Returns the start of a payload's JSON as one line. */
export function previewLine(payload: unknown): string {
  const line = JSON.stringify(payloadPreview(payload))
  return line.length <= lineMax ? line : line.slice(0, lineMax - 1).toWellFormed() + more
}

function cut(text: string): string {
  return text.length <= textMax ? text : text.slice(0, textMax).toWellFormed() + more
}
