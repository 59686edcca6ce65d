/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */
export { type AdminConnection, connectAsClient, connectToStore } from './api/admin-connections.ts'
