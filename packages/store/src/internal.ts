/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */
export { StoreWait } from './postgres/store-wait.ts'
