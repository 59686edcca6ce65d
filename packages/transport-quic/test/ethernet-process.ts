import { runSelectedTests } from '../../transport/test/conformance/ethernet-link.ts'
import { quicHarness } from './conformance-harness.ts'

await runSelectedTests({ QUIC: (certificates) => quicHarness(certificates) })
