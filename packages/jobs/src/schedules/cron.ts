import loadCroner from './load-croner.cjs'

type NextMatch = (afterMs: number) => number

const weekdays = ['SUN', 'MON', 'TUE', 'WED', 'THU', 'FRI', 'SAT']
const weekday = `([0-7]|${weekdays.join('|')})`
// oxlint-disable-next-line security/detect-non-literal-regexp -- It is built from constants.
const weekdayRange = new RegExp(`(?<=^|[,+])${weekday}-${weekday}(?:/([1-7]))?(?=,|$)`, 'gi')
const beforeLastDay = /^L-\d+$/i
/** A larger offset would leave February. */
const daysBeforeLastMax = 27

/**
 * Returns a function that finds the first match after a time, or infinity if there is none.
 *
 * @throws for an invalid expression or time zone, possibly only from the returned function
 */
export function parseCron(expression: string, timeZone: string): NextMatch {
  // Croner would read it as the date of a single run.
  if (expression.includes(':')) throw new Error('a cron expression has no colon')
  const fields = fieldsOf(expression)
  if (fields.length < 5) return matcher(expression, timeZone, 0)
  const time = fields.slice(0, -3).join(' ')
  const [days, months, week] = fields.slice(-3) as [string, string, string]
  const isLateFixedTime = timeZone !== 'UTC' && /23\S*$/.test(time) && !/[*/?]/.test(time)
  const matchers = splitDays(days, unwrapWeekdays(week)).map(([day, dayOfWeek, dayOffset]) => {
    const pattern = `${time} ${day} ${months} ${dayOfWeek}`
    const next = matcher(pattern, timeZone, dayOffset)
    return isLateFixedTime
      ? withMidnightGap(next, matcher(pattern, 'UTC', dayOffset), timeZone)
      : next
  })
  return (afterMs) => Math.min(...matchers.map((next) => next(afterMs)))
}

function fieldsOf(expression: string): string[] {
  return expression.trim().split(/\s+/)
}

function matcher(pattern: string, timeZone: string, dayOffset: number): NextMatch {
  const { Cron } = loadCroner()
  const cron = new Cron(pattern, {
    // An offset spares the process from loading time zone data.
    ...(timeZone === 'UTC' ? { utcOffset: 0 } : { timezone: timeZone }),
    mode: '5-or-6-parts',
    // Otherwise `30 2,14 * * *` would be skipped in spring and doubled in autumn.
    fixedTimeRule: 'no-wildcard',
    // Quartz and BullMQ accept `0/5`.
    sloppyRanges: true,
    dayOffset,
  })
  return (afterMs) => cron.nextRun(new Date(afterMs))?.getTime() ?? Number.POSITIVE_INFINITY
}

/** Croner rejects a range across the end of the week, so such a range becomes a list. */
function unwrapWeekdays(field: string): string {
  const numberOf = (day: string): number =>
    day.length === 1 ? Number(day) : weekdays.indexOf(day.toUpperCase())
  return field.replace(weekdayRange, (range, from: string, to: string, step = '1') => {
    if (numberOf(from) <= numberOf(to) || to.toUpperCase() === 'SUN') return range
    const days: number[] = []
    for (let day = numberOf(from); day <= numberOf(to) + 7; day += Number(step)) days.push(day % 7)
    return days.join()
  })
}

/** Croner lacks `L-1`, but can shift a whole pattern. Each such day therefore gets a pattern of its own. */
function splitDays(days: string, week: string): [days: string, week: string, dayOffset: number][] {
  const all = days.split(',')
  const plain = all.filter((day) => !beforeLastDay.test(day))
  const parts: ReturnType<typeof splitDays> = []
  for (const day of all.filter((one) => beforeLastDay.test(one))) {
    const count = Number(day.slice(2))
    if (count > daysBeforeLastMax) throw new Error(`${day} exceeds L-${daysBeforeLastMax}`)
    if (week.startsWith('+')) throw new Error(`${day} cannot be combined with ${week}`)
    parts.push(['L', '*', -count])
  }
  if (plain.length > 0) parts.push([plain.join(), week, 0])
  else if (week !== '*' && week !== '?') parts.push(['*', week, 0])
  return parts
}

/**
 * Croner moves a time that daylight saving skips to the end of the gap, but drops it if that is on the next day,
 * as in America/Nuuk.
 *
 * @param nextLocal matches local times, written as if they were UTC
 */
function withMidnightGap(next: NextMatch, nextLocal: NextMatch, timeZone: string): NextMatch {
  const { CronDate } = loadCroner()
  const localOf = (ms: number): number => {
    const { year, month, day, hour, minute, second } = new CronDate(new Date(ms), timeZone)
    return Date.UTC(year, month, day, hour, minute, second)
  }
  return (afterMs) => {
    const foundMs = next(afterMs)
    const wanted = nextLocal(localOf(afterMs))
    if (!Number.isFinite(foundMs) || localOf(foundMs) <= wanted) return foundMs
    let [low, high] = [Math.floor(afterMs), foundMs]
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2)
      if (localOf(middle) < wanted) low = middle
      else high = middle
    }
    // If the time exists, it is the repetition in autumn, which must not run.
    return localOf(high) > wanted ? high : foundMs
  }
}

/** `Intl` reads these three-letter names as their users mean them, including daylight saving. */
const clearZones = /^(UTC|UCT|GMT|CET|EET|MET|WET|PRC|ROC|ROK|JST|HST|EAT|PST)$/i

/**
 * Finds timings that the parser accepts, but reads differently than their author has meant them. Returns the reason and
 * the remedy, or null. Only calls that set a timing ask, so that stored ones keep ticking.
 */
export function ambiguityOf(cron: string, timeZone: string): string | null {
  const fields = fieldsOf(cron)
  if (fields.slice(1).some((field) => field.startsWith('/')))
    return 'it has a space before a slash, so the step would count as a field of its own; remove the space'
  // AWS requires a question mark in one of its day fields, which are the hour and the month here.
  if (fields.length === 6 && (fields[2] === '?' || fields[4] === '?'))
    return 'it looks like an AWS expression, which ends with a year, but here six fields start with seconds; remove the last field, and write weekdays as names'
  if (/^[a-z]{3}$/i.test(timeZone) && !clearZones.test(timeZone))
    return `${timeZone} is an abbreviation, which may stand for another zone or ignore daylight saving; name a place, such as Europe/London or America/New_York`
  return null
}
