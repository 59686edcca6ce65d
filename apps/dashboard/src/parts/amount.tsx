import { type Quantity, rate } from '../format/quantities.ts'

/** A value with a muted unit, on one line. */
export function Amount({ of: [value, unit] }: { of: Quantity }) {
  return (
    <span class="amount">
      {value}
      <span class="unit">{`\u00a0${unit}`}</span>
    </span>
  )
}

/** A count; zero is muted. */
export function Count({ of: value }: { of: number }) {
  const text = value.toLocaleString('en-US')
  return value === 0 ? <span class="unit">{text}</span> : text
}

/** A rate per second; zero is muted. */
export function Rate({ of: perSecond }: { of: number }) {
  return perSecond === 0 ? <span class="unit">0&nbsp;/s</span> : <Amount of={rate(perSecond)} />
}
