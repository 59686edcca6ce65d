export {
  type KeyedState,
  type KeyedStateOptions,
  keyedState,
  type LocalState,
  type StateEntry,
} from '@nodosum/messaging/state'
