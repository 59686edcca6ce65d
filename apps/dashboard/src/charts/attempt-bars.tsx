import { count } from '../format/quantities.ts'
import { sum } from '../summaries/jobs.ts'

interface AttemptBarsProps {
  /** Per minute, oldest first. */
  readonly completed: readonly number[]
  readonly failed: readonly number[]
  readonly isFailing: boolean
}

const height = 28
const barStep = 7

/** One bar per minute, with the failed attempts on top of the completed ones. CSS may stretch it. */
export function AttemptBars({ completed, failed, isFailing }: AttemptBarsProps) {
  if (completed.length === 0) return <span class="soft">none</span>
  const totals = completed.map((value, minute) => value + (failed[minute] ?? 0))
  const scale = height / Math.max(1, ...totals)
  const width = totals.length * barStep
  const bars = (values: readonly number[]): string =>
    values
      .map((value, minute) => `M${(minute + 0.5) * barStep} ${height}v${-Math.ceil(value * scale)}`)
      .join('')
  return (
    <svg
      class="attempts"
      role="img"
      width={width}
      height={height + 1}
      viewBox={`0 0 ${width} ${height}`}
      preserveAspectRatio="none"
    >
      <title>{`${count(sum(completed))} completed, ${count(sum(failed))} failed`}</title>
      <path d={bars(totals)} stroke={isFailing ? 'var(--failed)' : 'var(--rule)'} />
      <path d={bars(completed)} stroke="var(--accent)" />
    </svg>
  )
}
