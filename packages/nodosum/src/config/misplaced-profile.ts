import type { HealthProblem } from '@nodosum/kernel'
import type { Environment } from '@nodosum/kernel/node'

/**
 * Describes what is wrong with the development profile in this environment, or returns null on a laptop.
 * Running in a container is no evidence of production, because CI jobs and development containers do too.
 */
export function misplacedProfile(environment: Environment): HealthProblem | null {
  const secret = ['NODOSUM_SECRET', 'NODOSUM_SECRET_FILE'].find((name) => environment[name])
  if (secret === undefined && environment.NODE_ENV !== 'production') return null
  const evidence = secret === undefined ? 'NODE_ENV is production' : `${secret} is set`
  return {
    title: 'The development profile is used in production',
    detail: `${evidence}, but this node has the development profile, so it cannot join the replicas in other containers or on other hosts`,
    remedy:
      'Remove the profile, pass { env: process.env } as the second argument of createNode, and set NODOSUM_SECRET.',
  }
}
