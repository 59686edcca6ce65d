import type { Areas } from '../area.ts'

export const areas: Areas = {
  claims: {
    sources: ['packages/jobs/src/engine/{claimer,claim-queue,backlog,prefetch,lease}.ts'],
    tests: ['packages/jobs/test/engine/*.test.ts'],
  },
  retries: {
    sources: ['packages/jobs/src/engine/{retry-policy,completer,rescuer,executor}.ts'],
    tests: ['packages/jobs/test/engine/*.test.ts'],
  },
  ticks: {
    sources: ['packages/jobs/src/schedules/{plan,planner,state,timing}.ts'],
    tests: ['packages/jobs/test/schedules/*.test.ts'],
  },
}
