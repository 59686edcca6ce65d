import type { ClusterReport } from '@nodosum/admin'
import { escapeControls } from '@nodosum/kernel/internal'
import { Fragment } from 'preact'
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import { membersOf, presentOf } from './cluster/members.ts'
import { failuresIn, timelineOf } from './cluster/timeline.ts'
import { showUtc } from './format/times.ts'
import type { LiveCluster, LiveState } from './live/live-cluster.ts'
import { useMedia, useStoredValue } from './parts/browser-state.ts'
import { useOpenNode } from './parts/open-node.ts'
import { usePageLocation } from './parts/page-location.ts'
import { hasRecentRequests, sectionsFor } from './parts/page-sections.ts'
import { useSectionInView } from './parts/section-in-view.ts'
import { useSingleKeys } from './parts/single-keys.ts'
import { Account } from './sections/account.tsx'
import { Applications } from './sections/applications.tsx'
import { Banner } from './sections/banner.tsx'
import { DeadLetters } from './sections/dead-letters.tsx'
import { Events } from './sections/events.tsx'
import { Footer } from './sections/footer.tsx'
import { Header } from './sections/header.tsx'
import { KeyedState } from './sections/keyed-state.tsx'
import { Links } from './sections/links.tsx'
import { NodeDrawer } from './sections/node-drawer.tsx'
import { Nodes } from './sections/nodes.tsx'
import { Requests } from './sections/requests.tsx'
import { SignIn } from './sections/sign-in.tsx'
import { Signals } from './sections/signals.tsx'
import { Topics } from './sections/topics.tsx'
import { Verdict } from './sections/verdict.tsx'
import { Waiting } from './sections/waiting.tsx'
import { hrefOf } from './summaries/advice.ts'
import { connectionNotice, silenceNotice, staleAfterS } from './summaries/notices.ts'
import { tabTitle } from './summaries/tab-title.ts'
import { views } from './views/views.ts'

const otherPagesMax = 4

interface PageProps {
  readonly live: LiveCluster
  readonly state: LiveState
}

/** The root component: shows the sign-in form, a waiting screen or the report. */
export function Page({ live, state }: PageProps) {
  const theme = useTheme()
  const { connection, report, session } = state
  const age = useConnection(state)
  useTabState(report, report !== null && connectionNotice(report, age) !== null)
  if (connection === 'signed out') {
    const canRead = session !== null
    return (
      <SignIn
        signIn={(token) => live.signIn(token)}
        onCancel={canRead ? () => live.connect() : null}
      />
    )
  }
  if (report === null) return <Waiting retryAt={state.retryAt} onRetry={() => live.connect()} />
  return <Report {...{ live, state, report, theme }} connection={age} />
}

interface ReportProps extends PageProps {
  readonly report: ClusterReport
  readonly theme: Theme
  readonly connection: ReturnType<typeof useConnection>
}

function Report({ live, state, report, theme, connection }: ReportProps) {
  const { events, history, session, olderEvents } = state
  const [zone, setZone] = useStoredValue('zone')
  // Before anything below formats a time.
  showUtc(zone === 'utc')
  const timeline = useMemo(() => timelineOf(events), [events])
  const failures = useMemo(() => failuresIn(timeline), [timeline])
  const notice = connectionNotice(report, connection)
  const silence = silenceNotice(report)
  const isStale = notice !== null
  const { hash, id, query } = usePageLocation()
  const view = views.find((one) => one.id === id)
  const [openNode, closeNode] = useOpenNode(view === undefined ? '' : hash)
  const hasJobsScope = ['jobs', 'operate'].some((one) => session?.scopes.includes(one))
  const permissions = {
    mayOperate: session?.scopes.includes('operate') === true && !isStale,
    mayManageJobs: hasJobsScope && !isStale,
    canViewPayloads: session?.scopes.includes('payloads') === true,
  }
  const [keys, setKeys] = useStoredValue('keys')
  const hasKeys = keys !== 'off'
  // Scroll to the URL fragment, because its section was not rendered yet when the URL changed.
  useEffect(() => {
    if (view === undefined) document.getElementById(id)?.scrollIntoView()
    else scrollTo({ top: 0, behavior: 'instant' })
  }, [view])
  const size = Object.keys(report.nodes).length
  const hasRequests = hasRecentRequests(report, history)
  // The section stays once it has appeared, so that it can confirm that its last letter is gone.
  const [hasFoundLetters, setHasFoundLetters] = useState(false)
  const hasDeadLetters = hasFoundLetters || id === 'dead'
  const sections = sectionsFor({ nodes: size, hasRequests, hasDeadLetters })
  useSingleKeys({ isOn: hasKeys, sections, views, onTheme: theme.change, onEscape: closeNode })
  const current = useSectionInView(sections.map(({ id }) => id))
  return (
    <>
      <a class="skip" href={`#${view?.id ?? 'now'}`}>
        Skip to the status summary
      </a>
      <Header
        report={report}
        sections={sections}
        views={views}
        current={view?.id ?? current}
        isDark={theme.isDark}
        onTheme={theme.change}
        onZone={() => setZone(zone === 'utc' ? 'local' : 'utc')}
      />
      <div role="status">
        {notice !== null && (
          <Banner notice={notice}>
            {!connection.isOpen && (
              <>
                <button type="button" class="link" onClick={() => live.connect()}>
                  Retry now
                </button>
                <OtherPages report={report} />
              </>
            )}
          </Banner>
        )}
        {silence !== null && <Banner notice={silence} />}
      </div>
      <main class={isStale ? 'is-old' : undefined}>
        {view === undefined ? (
          <Verdict {...{ report, isStale, hasRequests }} />
        ) : (
          <div id={view.id}>
            <view.Component {...{ report, query, ...permissions }} />
          </div>
        )}
        {view === undefined && size > 0 && (
          <>
            <Signals {...{ report, history, failures, hasRequests }} />
            <Account account={report.account} />
            <Events
              {...{ report, timeline, failures }}
              loadOlder={olderEvents === null ? null : () => live.loadOlderEvents()}
            />
            <Nodes {...{ report, isStale, hasRequests }} />
            {size > 1 && <Links report={report} />}
            <Applications report={report} hasRequests={hasRequests} />
            <Topics report={report} />
            <KeyedState report={report} />
            {hasRequests && <Requests report={report} />}
          </>
        )}
        {/* Another screen only needs to know whether the header links to it. */}
        {size > 0 && (view === undefined || !hasFoundLetters) && (
          <DeadLetters
            events={events}
            atMs={report.atMs}
            isShown={view === undefined && hasDeadLetters}
            onFound={() => setHasFoundLetters(true)}
            canViewPayloads={permissions.canViewPayloads}
            // Its actions do not depend on the report, so a late one must not discard a confirmation.
            mayManageJobs={hasJobsScope}
          />
        )}
        <Footer
          session={session}
          sections={sections.length}
          hasKeys={hasKeys}
          onKeys={() => setKeys(hasKeys ? 'off' : 'on')}
          onSignIn={() => live.askForToken()}
          onSignOut={() => live.signOut()}
        />
      </main>
      {openNode !== null && (
        <NodeDrawer
          name={openNode}
          onClose={closeNode}
          {...{ report, timeline, session, isStale }}
        />
      )}
    </>
  )
}

/** Links to the dashboards of other nodes, for when this node is down. */
function OtherPages({ report }: { report: ClusterReport }) {
  const others = presentOf(membersOf(report)).filter(
    ({ name, page }) => name !== report.by && hrefOf(page) !== null,
  )
  if (others.length === 0) return null
  return (
    <>
      {' '}
      or open it on another node:{' '}
      {others.slice(0, otherPagesMax).map(({ name, page }, index) => (
        <Fragment key={name}>
          {index > 0 && ', '}
          <a href={hrefOf(page) ?? ''}>{name}</a>
        </Fragment>
      ))}
    </>
  )
}

/** Tracks the age of the report in whole seconds, on a monotonic clock. */
function useConnection({ connection, reportedAt, retryAt }: LiveState) {
  const [now, setNow] = useState(() => performance.now())
  const latest = useRef(reportedAt)
  latest.current = reportedAt
  const isOpen = connection === 'open'
  useEffect(() => {
    let overdue: number | null = null
    // Each report already triggers a render, so the timer renders only when reports stop arriving.
    const check = (): void => {
      // After a pause of the browser, reports may be waiting to be read. They get until the next check.
      if (overdue === latest.current || !isOpen) setNow(performance.now())
      if (performance.now() - latest.current > (staleAfterS - 1) * 1_000) overdue = latest.current
      timer = setTimeout(check, 1_000)
    }
    let timer = setTimeout(check, 1_000)
    return () => clearTimeout(timer)
  }, [isOpen])
  const seconds = (fromMs: number, toMs: number): number =>
    Math.max(0, Math.round((toMs - fromMs) / 1_000))
  return {
    isOpen,
    ageS: seconds(reportedAt, now),
    retryInS: retryAt === null ? null : seconds(now, retryAt),
  }
}

interface Theme {
  readonly isDark: boolean
  readonly change: () => void
}

function useTheme(): Theme {
  const prefersDark = useMedia('(prefers-color-scheme: dark)')
  const [chosen, choose] = useStoredValue('theme')
  const isDark = chosen === null ? prefersDark : chosen === 'dark'
  useEffect(() => {
    if (chosen !== null) document.documentElement.dataset.theme = chosen
  }, [chosen])
  return { isDark, change: () => choose(isDark ? 'light' : 'dark') }
}

/** Shows the cluster state in the tab's title and icon. */
function useTabState(report: ClusterReport | null, isStale: boolean): void {
  const title = report === null ? 'Nodosum' : tabTitle(report, isStale)
  const icon = isStale || report?.verdict.level === 'trouble' ? 'icon-trouble.svg' : 'icon-well.svg'
  useEffect(() => {
    document.title = escapeControls(title)
  }, [title])
  useEffect(() => {
    document.querySelector('link[rel=icon]')?.setAttribute('href', icon)
  }, [icon])
}
