/** Converts the text of an environment variable to an option's type. Problems never quote a possible secret. */
import type { SchemaNode } from './schema-node.ts'
import { commentProblem, expansionProblem, quoteProblem, type TextKind } from './variable-syntax.ts'

export type Read = { readonly value: unknown } | { readonly problem: string }

/** 30.000 and 30,000 mean thirty in one country and thirty thousand in another. */
const ambiguousNumber = /^-?[1-9]\d{0,2}[.,]\d{3}$/

/** Refuses text that has two readings. Text that fits no type is left for validation to reject. */
export function readValue(text: string, nodes: readonly SchemaNode[], path: string): Read {
  const kind = kindOf(path)
  const types = new Set(nodes.map(({ type }) => type))
  const isAny = nodes.some((node) => node.type === undefined && !node['x-nodosum-type'])
  const trimmed = text.trim()
  const problem = quoteProblem(trimmed, kind)
  if (problem !== undefined) return { problem }
  const json = types.has('object') || types.has('array') || isAny ? readJson(trimmed) : null
  if (json !== null) return json
  if (types.has('array')) return readList(text, kind)
  if (types.has('string')) return { value: choiceOf(trimmed, nodes) ?? text }
  if (types.has('boolean') || (isAny && /^(true|false)$/i.test(trimmed))) {
    if (/^(true|yes|on|1)$/i.test(trimmed)) return { value: true }
    if (/^(false|no|off|0)$/i.test(trimmed)) return { value: false }
  }
  if (types.has('number') || types.has('integer') || isAny) return readNumber(trimmed)
  if (types.has('object') || types.has('boolean')) return { value: text }
  const what = nodes.find((node) => node['x-nodosum-type'])?.['x-nodosum-type'] ?? 'this'
  return { problem: `a ${what} cannot be set by a variable; pass it to createNode` }
}

/**
 * Checks a variable for the syntax of a shell. The content of a `_FILE` is exempt, which lets any value be set.
 *
 * @param value what `readValue` has made of the text
 */
export function shellProblem(text: string, value: unknown, path: string): string | undefined {
  // In JSON, a # is inside quotes.
  const isJson = typeof value === 'object' && /^\s*(\{|\[\s*["{])/.test(text)
  return (isJson ? undefined : commentProblem(text, kindOf(path))) ?? unexpandedIn(value, path)
}

function unexpandedIn(value: unknown, path: string): string | undefined {
  if (typeof value === 'string') return expansionProblem(value, kindOf(path))
  if (typeof value !== 'object' || value === null) return undefined
  return Object.entries(value)
    .map(([key, item]) => unexpandedIn(item, Array.isArray(value) ? path : `${path}.${key}`))
    .find(Boolean)
}

/** `secret` and `gossipKeys` are plain, because they are base64. PEM text may have comments between its blocks. */
function kindOf(path: string): TextKind {
  if (/^(tags\.|configVersion$)/.test(path)) return 'label'
  return /\.(token|tokens\.\w+|certificate|key|ca)$/.test(path) ? 'password' : 'plain'
}

function readJson(text: string): Read | null {
  if (!/^[[{]/.test(text)) return null
  try {
    const value: { $schema?: unknown } = JSON.parse(text)
    delete value.$schema
    return { value }
  } catch {
    // An address list may begin with an IPv6 address: [fd00::1]:7000.
    if (/^\[[\da-f:]/i.test(text)) return null
    return { problem: 'the value looks like JSON but is not valid JSON' }
  }
}

function readList(text: string, kind: TextKind): Read {
  const items = text.split(/[\s,]+/).filter((item) => item !== '')
  const problem = items.map((item) => quoteProblem(item, kind)).find(Boolean)
  return problem === undefined ? { value: items } : { problem }
}

function choiceOf(text: string, nodes: readonly SchemaNode[]): unknown {
  const choices = nodes.flatMap((node) => node.enum ?? [])
  return choices.find((choice) => String(choice).toLowerCase() === text.toLowerCase())
}

function readNumber(text: string): Read {
  if (!ambiguousNumber.test(text))
    return { value: /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : text }
  const whole = text.replace(/[.,]/, '')
  const fraction = String(Number(text.replace(',', '.')))
  const other = ambiguousNumber.test(fraction) ? `${fraction}0` : fraction
  return { problem: `${text} is ambiguous; write ${whole} or ${other}` }
}
