/** The README's chart: two bar panels, readable in light and dark themes. */
import { type Product, productsOf } from './products.ts'
import type { CaseResult } from './statistics.ts'

const panels = [
  { work: 'request-64', title: 'Requests a second, 64 in flight' },
  { work: 'oneway', title: 'Messages a second, one way' },
]
const size = { width: 880, row: 26, bar: 16, top: 40, labels: 200, panel: 340, metric: 80 }

const style = `text { font: 13px system-ui, sans-serif; fill: #1f2328 }
  .title { font-weight: 600 }
  .ours { fill: #0969da }
  .theirs { fill: #9aa4af }
  @media (prefers-color-scheme: dark) {
    text { fill: #e6edf3 }
    .ours { fill: #4493f8 }
    .theirs { fill: #656c76 }
  }`

export function chartOf(cases: readonly CaseResult[]): string {
  const products = productsOf(cases).filter(({ results }) =>
    panels.some(({ work }) => results.has(work)),
  )
  const height = size.top + products.length * size.row + 6
  const labels = products.map(
    ({ name }, at) =>
      `<text x="${size.labels - 10}" y="${textY(at)}" text-anchor="end">${name}</text>`,
  )
  const bars = panels.flatMap(({ work, title }, at) =>
    panel(products, work, title, size.labels + at * size.panel),
  )
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${size.width} ${height}" role="img">`,
    `<title>${panels.map(({ title }) => title).join('; ')}</title>`,
    `<style>${style}</style>`,
    ...labels,
    ...bars,
    '</svg>\n',
  ].join('\n')
}

function textY(row: number): number {
  return size.top + row * size.row + size.bar - 3
}

function panel(products: readonly Product[], work: string, title: string, x: number): string[] {
  const formatMedian = ({ results }: Product): number => results.get(work)?.median ?? 0
  const largest = Math.max(...products.map(formatMedian))
  const full = size.panel - size.metric
  return [
    `<text class="title" x="${x}" y="22">${title}</text>`,
    ...products.flatMap((product, row) => {
      const value = formatMedian(product)
      if (value === 0) return []
      const width = Math.max(1, Math.round((full * value) / largest))
      const kind = product.isOurs ? 'ours' : 'theirs'
      const y = size.top + row * size.row
      return [
        `<rect class="${kind}" x="${x}" y="${y}" width="${width}" height="${size.bar}" rx="2"/>`,
        `<text x="${x + width + 6}" y="${textY(row)}">${short(value)}</text>`,
      ]
    }),
  ]
}

/** Formats 1,234,567 as 1.23 M. */
function short(value: number): string {
  if (value >= 1e6) return `${(value / 1e6).toFixed(2)} M`
  return value >= 1e3 ? `${Math.round(value / 1e3)} k` : String(Math.round(value))
}
