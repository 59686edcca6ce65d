import { takesWork } from '../core/job-overview.ts'
import type { AdminService } from './admin-service.ts'

/** Asks each worker once, from its memory. The function that it resolves with gives the `limits` of an application. */
export async function askWorkerLimits({
  node,
}: AdminService): Promise<(application: string) => (string | null)[]> {
  const workers = node.members().filter((one) => takesWork(one) && one.applications.length > 0)
  const answers = await Promise.all(
    workers.map(async ({ nodeId, applications }) => ({
      applications,
      reached: await node.jobInspector.limitsOf(nodeId),
    })),
  )
  return (application) =>
    answers.flatMap(({ applications, reached }) =>
      reached === null || !applications.includes(application)
        ? []
        : [reached.find((one) => one.application === application)?.limit ?? null],
    )
}
