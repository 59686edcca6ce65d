/** Checks the types in stored JSON, which comes from a database or another node. */

export type Check = (value: unknown) => boolean

export const isText: Check = (value) => typeof value === 'string'

export const isTextMap: Check = (value) => isRecord(value) && Object.values(value).every(isText)

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Returns an empty object unless the text is a JSON object. */
export function parseRecord(text: string): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(text)
    return isRecord(value) ? value : {}
  } catch {
    return {}
  }
}
