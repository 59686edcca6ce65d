/** Says why the jobs of a group wait. */
import type { JobHolds } from '@nodosum/admin'
import { Failure } from './failure.ts'
import { type CountFlags, request } from './job-request.ts'
import { printNotice } from './output.ts'

const shownMax = 10

/** It only adds to another command's output, so it stays silent if the node cannot say. */
export async function reportHolds(flags: CountFlags): Promise<void> {
  if (flags.json) return
  const query = { application: flags.application, group: flags.group }
  const found = await request<JobHolds>(flags, 'get', '/api/v1/job-holds', { query }).catch(
    (error: unknown) => (error instanceof Failure ? null : Promise.reject(error as Error)),
  )
  if (found === null) return
  for (const hold of found.holds.slice(0, shownMax)) {
    const name = hold.group === undefined ? 'A group' : `The group ${hold.group}`
    printNotice(`${name} of ${hold.application} waits ${hold.reason}`)
  }
  if (found.holds.length > shownMax) printNotice('Further groups wait; name one with --group')
}
