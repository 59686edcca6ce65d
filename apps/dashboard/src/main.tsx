import { options, render } from 'preact'
import { LiveCluster } from './live/live-cluster.ts'
import { Page } from './page.tsx'
import { showControls } from './parts/visible-text.ts'
import { AccessDenied } from './sections/sign-in.tsx'

options.vnode = showControls

// Relative URLs need the final slash. A redirect would loop in servers that remove it, such as Next.js.
const folder = new URL('.', import.meta.url)
if (folder.pathname === `${location.pathname}/`) {
  document.querySelector('link[rel=icon]')?.setAttribute('href', `${folder.href}icon-well.svg`)
  history.replaceState(null, '', folder.href + location.search + location.hash)
}

let isRenderDue = false
// Updates that arrive together share one render. Otherwise a slow browser would fall ever further behind.
const live = new LiveCluster(() => {
  if (isRenderDue) return
  isRenderDue = true
  setTimeout(() => {
    isRenderDue = false
    const { denial } = live.state
    render(
      denial === null ? <Page live={live} state={live.state} /> : <AccessDenied reason={denial} />,
      document.body,
    )
  })
})
live.connect()
// Reconnect immediately when the tab becomes visible, instead of waiting out the backoff.
document.addEventListener('visibilitychange', () => {
  if (!document.hidden && (live.state.retryAt !== null || live.state.denial !== null))
    live.connect()
})
