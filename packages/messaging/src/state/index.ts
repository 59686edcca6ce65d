export { keyedState } from './keyed-state.ts'
export type { KeyedState, KeyedStateOptions, LocalState, StateEntry } from './types.ts'
