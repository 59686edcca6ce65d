/** What only Nodosum's own packages use. It is not public API. */
export { listedVerdict } from './core/listed-verdict.ts'
export { storeOnlyNode } from './driver/store-only-node.ts'
export { TunnelClient } from './tunnel/tunnel-client.ts'
export { TunnelServer } from './tunnel/tunnel-server.ts'
