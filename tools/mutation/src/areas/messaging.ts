import type { Areas } from '../area.ts'

export const areas: Areas = {
  ownership: {
    sources: [
      'packages/messaging/src/routing/rendezvous.ts',
      'packages/messaging/src/state/{claims,staleness}.ts',
    ],
    tests: [
      'packages/messaging/test/routing/rendezvous-vectors.test.ts',
      'packages/messaging/test/state/{claims,staleness}.test.ts',
    ],
  },
  admission: {
    sources: [
      'packages/messaging/src/receive/admission.ts',
      'packages/messaging/src/policy/quotas.ts',
      'packages/messaging/src/overload/{memory-budget,method-queue}.ts',
    ],
    tests: [
      'packages/messaging/test/receive/admission-checks.test.ts',
      'packages/messaging/test/policy/quota-accounting.test.ts',
      'packages/messaging/test/overload/{memory-budget,method-queue,method-backlog}.test.ts',
    ],
  },
}
