import { NodosumError } from 'nodosum'

const optionTypes = {
  name: 'string',
  onGap: 'function',
  onError: 'function',
  requestTimeoutMs: 'number',
}

/** Checks the options of an adapter that is built on a topic. */
export function checkOptions(
  caller: string,
  options: object,
  known: readonly string[] = ['name', 'onGap', 'onError'],
): void {
  const invalid = (reason: string): NodosumError =>
    new NodosumError('ERR_NODOSUM_CONFIG_INVALID', `${caller}: ${reason}`)
  if (typeof options !== 'object' || options === null) throw invalid('options must be an object')
  for (const [name, value] of Object.entries(options)) {
    if (!known.includes(name)) {
      throw invalid(`unknown option "${name}"; use ${known.join(', ')}`)
    }
    const type = optionTypes[name as keyof typeof optionTypes]
    if (value !== undefined && typeof value !== type) throw invalid(`${name} must be a ${type}`)
  }
}
