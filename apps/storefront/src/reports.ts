/** A nightly schedule: every instance declares it, and one of them runs each tick. */
import type { FastifyInstance } from 'fastify'
import type { Node } from 'nodosum'
import { loadReports, saveReportOnce } from './queries.ts'

const { REPORT_CRON = '30 2 * * *' } = process.env

export function serveReports(app: FastifyInstance, node: Node): void {
  node.schedule('report', { cron: REPORT_CRON, missed: 'all' }, async ({ plannedAt }) => {
    await saveReportOnce(plannedAt)
    console.log(`Wrote the report for ${plannedAt.toISOString()}`)
  })

  app.get('/reports', loadReports)
  app.post('/reports', async () => ({ job: await node.schedules.trigger('report') }))
}
