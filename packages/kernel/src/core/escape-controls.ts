/** C0, DEL, C1, the bidirectional controls, and the Unicode line and paragraph separators. */
const controls = /[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu

const shortEscapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }

/**
 * Escapes the characters that terminals, log viewers and browsers act on or hide, in the notation of JSON.
 * Joiners stay, because emoji and Persian words need them.
 */
export function escapeControls(text: string): string {
  return text.replaceAll(
    controls,
    (control) =>
      shortEscapes[control] ?? `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}
