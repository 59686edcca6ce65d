/** One block of a PEM text: what is between `-----BEGIN <label>-----` and its end. */
export interface PemBlock {
  readonly label: string
  /** Without white space. */
  readonly base64: string
  /** Whether its end is missing. */
  readonly isCut: boolean
}

/** The content of an intact block. `Buffer.from` would skip other characters, and stop at padding. */
export const base64Form: RegExp = /^[A-Za-z0-9+/]+={0,2}$/

const begin = /-----BEGIN ([A-Z0-9 ]{1,64})-----/g
// Variables and YAML often have "\n" as two characters. Base64 has no backslash.
const space = /\s+|\\[nrt]/g

/** The blocks with such a label, in their order, whatever is between them. */
export function* pemBlocks(text: string, label: RegExp): Generator<PemBlock> {
  let after = 0
  for (const found of text.matchAll(begin)) {
    const name = found[1] as string
    if (found.index < after || !label.test(name)) continue
    const start = found.index + found[0].length
    const stop = text.indexOf(`-----END ${name}-----`, start)
    const isCut = stop < 0
    after = isCut ? text.length : stop
    yield { label: name, base64: text.slice(start, after).replace(space, ''), isCut }
  }
}

/** What a PEM text has, for the message if something else was expected. */
export function pemLabels(text: string): string {
  const labels = new Set([...text.matchAll(begin)].map(([, label]) => `"${label}"`))
  return [...labels].slice(0, 3).join(', ')
}

/** A block with lines of 64 characters, as OpenSSL needs them. */
export function pemBlockOf(label: string, base64: string): string {
  const lines = base64.match(/.{1,64}/g) ?? []
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`
}
