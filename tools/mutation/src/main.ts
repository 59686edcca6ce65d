/** `npm run mutate`: see docs/contributing/mutation.md. */
import { parseArgs } from 'node:util'
import { loadAreas } from './area.ts'
import { mutateArea } from './mutate-area.ts'
import { mutateChanges } from './mutate-changes.ts'
import { UsageError } from './usage-error.ts'

const defaultMinutes = 5
const minutesMax = 1_440
const areas = await loadAreas()
const usage = `Usage: npm run mutate -- --since COMMIT [--minutes N]
       npm run mutate -- AREA... [--survivors]
Areas: ${Object.keys(areas).join(', ')}`

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      since: { type: 'string' },
      minutes: { type: 'string' },
      survivors: { type: 'boolean', default: false },
    },
  })
  if (values.since !== undefined) {
    if (positionals.length > 0 || values.survivors)
      throw new UsageError('--since cannot be combined with an area or --survivors')
    const minutes = Number(values.minutes ?? defaultMinutes)
    if (!(minutes > 0 && minutes <= minutesMax))
      throw new UsageError(
        `--minutes takes a positive number up to ${minutesMax}, not "${values.minutes}"`,
      )
    return await mutateChanges(values.since, minutes)
  }
  if (values.minutes !== undefined) throw new UsageError('--minutes requires --since')
  if (positionals.length === 0) throw new UsageError('Name an area, or a commit with --since')
  const unknown = positionals.find((name) => !Object.hasOwn(areas, name))
  if (unknown !== undefined) throw new UsageError(`There is no area "${unknown}"`)
  for (const [name, area] of Object.entries(areas)) {
    if (positionals.includes(name)) await mutateArea(name, area, values.survivors)
  }
}

await main().catch((error: NodeJS.ErrnoException) => {
  const isBadFlag = String(error.code).startsWith('ERR_PARSE_ARGS')
  if (!isBadFlag && !(error instanceof UsageError)) throw error
  console.error(`${error.message}\n${usage}`)
  process.exitCode = 2
})
