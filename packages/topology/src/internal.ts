/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */
export { ConnectAhead } from './driver/connect-ahead.ts'
