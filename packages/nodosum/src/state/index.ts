export {
  type KeyedState,
  type KeyedStateOptions,
  keyedState,
  type LocalState,
  type OnThrow,
  type StateEntry,
} from '@nodosum/messaging/state'
