/** `npm run mutate`: see docs/contributing/mutation.md. */
import { parseArgs } from 'node:util'
import { mutateChanges } from './mutate-changes.ts'
import { UsageError } from './usage-error.ts'

const defaultMinutes = 5
const minutesMax = 1_440
const usage = 'Usage: npm run mutate -- --since COMMIT [--minutes N]'

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: { since: { type: 'string' }, minutes: { type: 'string' } },
  })
  if (values.since === undefined) throw new UsageError('Name a commit with --since')
  const minutes = Number(values.minutes ?? defaultMinutes)
  if (!(minutes > 0 && minutes <= minutesMax))
    throw new UsageError(
      `--minutes takes a positive number up to ${minutesMax}, not "${values.minutes}"`,
    )
  await mutateChanges(values.since, minutes)
}

await main().catch((error: NodeJS.ErrnoException) => {
  const isBadFlag = String(error.code).startsWith('ERR_PARSE_ARGS')
  if (!isBadFlag && !(error instanceof UsageError)) throw error
  console.error(`${error.message}\n${usage}`)
  process.exitCode = 2
})
