import type { HostPort } from '@nodosum/transport'
import type { ConformanceHarness } from '@nodosum/transport/conformance'
import { runSelectedTests } from '../../transport/test/conformance/ethernet-link.ts'
import { h2Harness } from './conformance-harness.ts'
import { createOverSockets } from './over-sockets.ts'

/** Connects the nodes directly. The harness's proxy has buffers of its own, which would hide a deadlock. */
function withoutProxy(harness: ConformanceHarness): ConformanceHarness {
  return {
    ...harness,
    start: async (options) => {
      const node = await harness.start(options)
      return {
        ...node,
        get address() {
          return node.transport.snapshot().listening as HostPort
        },
      }
    },
  }
}

await runSelectedTests({
  TCP: (certificates) => withoutProxy(h2Harness(certificates)),
  'byte streams': (certificates) => withoutProxy(h2Harness(certificates, createOverSockets)),
  'TCP with a proxy': (certificates) => h2Harness(certificates),
})
