/** A nightly schedule: every instance declares it, and one of them runs each tick. */
import type { FastifyInstance } from 'fastify'
import type { Node } from 'nodosum'
import { query } from './database.ts'

const { REPORT_CRON = '30 2 * * *' } = process.env

export function serveReports(app: FastifyInstance, node: Node): void {
  node.schedule('report', { cron: REPORT_CRON, missed: 'all' }, async ({ plannedAt }) => {
    await query(
      'INSERT INTO reports VALUES ($1, (SELECT count(*) FROM receipts)) ON CONFLICT DO NOTHING',
      plannedAt.toISOString(),
    )
    console.log(`Wrote the report for ${plannedAt.toISOString()}`)
  })

  app.get('/reports', () => query('SELECT * FROM reports ORDER BY planned DESC LIMIT 365'))
  app.post('/reports', async () => ({ job: await node.schedules.trigger('report') }))
}
