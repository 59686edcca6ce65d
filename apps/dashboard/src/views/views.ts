import type { FunctionComponent } from 'preact'
import { JobsView } from './jobs.tsx'
import { LocksView } from './locks.tsx'
import { MethodsView } from './methods.tsx'
import { SchedulesView } from './schedules.tsx'
import type { ViewProps } from './view.tsx'

interface View {
  /** The URL fragment. Its first letter is the keyboard shortcut. */
  readonly id: string
  readonly title: string
  readonly Component: FunctionComponent<ViewProps>
}

export const views: readonly View[] = [
  { id: 'methods', title: 'Methods', Component: MethodsView },
  { id: 'jobs', title: 'Jobs', Component: JobsView },
  { id: 'schedules', title: 'Schedules', Component: SchedulesView },
  { id: 'locks', title: 'Locks', Component: LocksView },
]
