/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */

export {
  type CallOption,
  type CallOptions,
  callChoice,
  callDuration,
  callFilter,
  callFilters,
  callFlag,
  callSignal,
  checkCallOptions,
  checkFunction,
  checkWord,
  described,
} from './options/call-options.ts'
export { closestKey } from './options/closest-key.ts'
export { bytes, choice, decimal, flag, integer } from './options/option-builders.ts'
export { parseInEnglish } from './options/parse-in-english.ts'
export { isSecretSource, secretSource } from './options/secret-option.ts'
