import { runSelectedTests } from '../../transport/test/conformance/ethernet-link.ts'
import { h2Harness } from './conformance-harness.ts'
import { createOverSockets } from './over-sockets.ts'

await runSelectedTests({
  TCP: (certificates) => h2Harness(certificates),
  'byte streams': (certificates) => h2Harness(certificates, createOverSockets),
})
