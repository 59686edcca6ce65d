import type { ClusterReport } from '@nodosum/admin'
import { browserZone, clock, shortZone, zone } from '../format/times.ts'
import { FindNode } from '../parts/find-node.tsx'
import type { PageSection } from '../parts/page-sections.ts'

type Destination = Pick<PageSection, 'id' | 'title'>

/** A longer name would push the search field onto a second line. */
const reporterMax = 18

interface HeaderProps {
  readonly report: ClusterReport
  readonly sections: readonly Destination[]
  readonly views: readonly Destination[]
  readonly current: string
  readonly isDark: boolean
  readonly onTheme: () => void
  readonly onZone: () => void
}

export function Header({ report, sections, views, current, isDark, onTheme, onZone }: HeaderProps) {
  const otherZone = zone() === 'UTC' ? 'local time' : 'UTC'
  const linkTo = ({ id, title }: Destination) => (
    <a key={id} href={`#${id}`} aria-current={id === current ? 'true' : undefined}>
      {title}
    </a>
  )
  return (
    <header>
      <a class="cluster" href="#now">
        {report.cluster}
      </a>
      <nav aria-label="Sections">
        {sections.map(linkTo)}
        <span class="divider" />
        {views.map(linkTo)}
      </nav>
      <div class="right">
        <span title={`Reported by ${report.by}`}>
          {report.by.length <= reporterMax && (
            <span class="seen-by">
              Reported by <b>{report.by}</b>,{' '}
            </span>
          )}
          <b>{clock(report.atMs)}</b> {shortZone(report.atMs)}
        </span>
        {browserZone !== 'UTC' && (
          <button
            type="button"
            class="link"
            aria-label={`Show times in ${otherZone}`}
            onClick={onZone}
          >
            {otherZone}
          </button>
        )}
        <FindNode report={report} id="find-in-header" />
        <button type="button" class="link" onClick={onTheme}>
          {isDark ? 'Light' : 'Dark'}
        </button>
      </div>
    </header>
  )
}
