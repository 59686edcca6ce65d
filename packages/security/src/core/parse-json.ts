/** Returns null for invalid JSON. The error would quote the text, which is a secret if a path names the wrong file. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return null
  }
}

/** Parses a JSON object. Returns `{}` for any other text. */
export function parseJsonObject(text: string): Record<string, unknown> {
  const value = parseJson(text)
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {}
}
