import { createNode, isNodosumError, type Node, type NodeOptions } from 'nodosum'

/** Starts a node that dials over QUIC, or over HTTP/2 on a platform without QUIC's native binding. */
export async function createDemoNode(options: NodeOptions, env: NodeJS.ProcessEnv): Promise<Node> {
  try {
    return await createNode({ ...options, transport: 'quic' }, { env })
  } catch (error) {
    if (!isNodosumError(error, 'ERR_NODOSUM_TRANSPORT_UNAVAILABLE')) throw error
    return await createNode({ ...options, transport: 'h2' }, { env })
  }
}
