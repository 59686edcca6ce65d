import loadCroner from './load-croner.cjs'

/**
 * Returns a function that finds the first match after a time, or infinity if there is none.
 *
 * @throws for an invalid expression or time zone, possibly only from the returned function
 */
export function parseCron(expression: string, timeZone: string): (afterMs: number) => number {
  // Croner would read it as the date of a single run.
  if (expression.includes(':')) throw new Error('a cron expression has no colon')
  const { Cron } = loadCroner()
  const cron = new Cron(expression, {
    // An offset spares the process from loading time zone data.
    ...(timeZone === 'UTC' ? { utcOffset: 0 } : { timezone: timeZone }),
    mode: '5-or-6-parts',
    // Otherwise `30 2,14 * * *` would be skipped in spring and doubled in autumn.
    fixedTimeRule: 'no-wildcard',
  })
  return (afterMs) => cron.nextRun(new Date(afterMs))?.getTime() ?? Number.POSITIVE_INFINITY
}
