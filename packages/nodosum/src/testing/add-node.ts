import type { Node } from '../api/node.ts'

/**
 * The key under which a test cluster has an `AddNode`, for this project's simulations. It is not public API.
 * The symbol is registered, so that the sources and the build agree on it.
 */
export const addNodeKey: symbol = Symbol.for('nodosum.testing.addNode')

/** Starts a member or a client with a new id and address. The caller advances the time. */
export type AddNode = (id: string, options: { readonly client: boolean }) => Promise<Node>
