/** Converts the text of an environment variable to an option's type. Problems never quote a possible secret. */
import type { SchemaNode } from './schema-node.ts'

export type Read =
  | { readonly value: unknown; readonly warning?: string | undefined }
  | { readonly problem: string }

const enclosedInQuotes = /^(["“”„].*["“”]|['‘’].*['‘’])$/s
const quoteAtEdge = /^["“”„]|["“”]$/

/** 30.000 and 30,000 mean thirty in one country and thirty thousand in another. */
const ambiguousNumber = /^-?[1-9]\d{0,2}[.,]\d{3}$/

/** Text that fits no type is left for validation to reject. Stray quotes stay part of the value. */
export function readValue(text: string, nodes: readonly SchemaNode[], isSecret: boolean): Read {
  const read = convert(text, nodes, isSecret)
  const warning = quoteWarning(text.trim(), isSecret)
  return warning === undefined || 'problem' in read ? read : { value: read.value, warning }
}

function convert(text: string, nodes: readonly SchemaNode[], isSecret: boolean): Read {
  const types = new Set(nodes.map(({ type }) => type))
  const isAny = nodes.some((node) => node.type === undefined && !node['x-nodosum-type'])
  const trimmed = text.trim()
  const json = types.has('object') || types.has('array') || isAny ? readJson(trimmed) : null
  if (json !== null) return json
  if (types.has('array')) return readList(text, isSecret)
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

/** @param isSecret allows a lone quote, with which a generated password may begin or end */
export function quoteWarning(text: string, isSecret: boolean): string | undefined {
  const isUnbalanced = quoteAtEdge.test(text) && text.split(/["“”„]/).length % 2 === 0
  if (!enclosedInQuotes.test(text) && (isSecret || !isUnbalanced)) return undefined
  return 'the value has stray quotes; remove them (docker --env-file and cmd.exe keep quotes)'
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

function readList(text: string, isSecret: boolean): Read {
  const items = text.split(/[\s,]+/).filter((item) => item !== '')
  return { value: items, warning: items.map((item) => quoteWarning(item, isSecret)).find(Boolean) }
}

function choiceOf(text: string, nodes: readonly SchemaNode[]): unknown {
  const choices = nodes.flatMap((node) => node.enum ?? [])
  return choices.find((choice) => String(choice).toLowerCase() === text.toLowerCase())
}

function readNumber(text: string): Read {
  const value = /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : text
  if (!ambiguousNumber.test(text)) return { value }
  const whole = text.replace(/[.,]/, '')
  const fraction = String(Number(text.replace(',', '.')))
  const other = ambiguousNumber.test(fraction) ? `${fraction}0` : fraction
  const advice = `write ${whole} or ${other}`
  return typeof value === 'number'
    ? { value, warning: `${text} is ambiguous, and is read as ${value}; ${advice}` }
    : { problem: `${text} is ambiguous; ${advice}` }
}
