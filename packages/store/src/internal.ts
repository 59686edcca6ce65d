/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */
export { StoreWait } from './adapters/store-wait.ts'
