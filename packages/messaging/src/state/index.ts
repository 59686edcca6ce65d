export { keyedState } from './keyed-state.ts'
export type { KeyedState, KeyedStateOptions, LocalState, OnThrow, StateEntry } from './types.ts'
