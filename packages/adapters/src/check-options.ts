import { NodosumError } from 'nodosum'

const optionTypes = new Map([
  ['name', 'string'],
  ['onGap', 'function'],
  ['onError', 'function'],
])

/** Checks the options of an adapter that is built on a topic. */
export function checkOptions(caller: string, options: object): void {
  const invalid = (reason: string): NodosumError =>
    new NodosumError('ERR_NODOSUM_CONFIG_INVALID', `${caller}: ${reason}`)
  if (typeof options !== 'object' || options === null) throw invalid('options must be an object')
  for (const [name, value] of Object.entries(options)) {
    const type = optionTypes.get(name)
    if (type === undefined) {
      throw invalid(`unknown option "${name}"; use ${[...optionTypes.keys()].join(', ')}`)
    }
    if (value !== undefined && typeof value !== type) throw invalid(`${name} must be a ${type}`)
  }
}
