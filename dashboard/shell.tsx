import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import { ThemeToggle } from './components/theme-toggle.tsx'
import { FaultPanel } from './panels/fault-panel.tsx'
import { FeedPanel } from './panels/feed-panel.tsx'
import { DashboardContext, type Dashboard } from './state/context.ts'
import { linkTo, useLocation, type ViewName } from './state/location.ts'
import { ClusterView } from './views/cluster/cluster-view.tsx'
import { ConnectView } from './views/connect/connect-view.tsx'
import { GroupsView } from './views/groups/groups-view.tsx'
import { MirrorView } from './views/mirror/mirror-view.tsx'
import { RequestsView } from './views/requests-view.tsx'
import { TopicsView } from './views/topics/topics-view.tsx'
import { TransactionsView } from './views/transactions-view.tsx'
import { WindowsView } from './views/windows/windows-view.tsx'

interface View {
  readonly name: ViewName
  readonly title: string
  readonly Component: () => JSX.Element
  /** Whether it needs more than the frames, which is all that a replay has. */
  readonly needsServer?: boolean
  /** Whether only a lesson supplies its data. */
  readonly needsLessons?: boolean
}

const CLUSTER: View = { name: 'cluster', title: 'Cluster', Component: ClusterView }
const VIEWS: readonly View[] = [
  CLUSTER,
  { name: 'topics', title: 'Topics', Component: TopicsView, needsServer: true },
  { name: 'groups', title: 'Groups', Component: GroupsView },
  { name: 'transactions', title: 'Transactions', Component: TransactionsView },
  { name: 'connect', title: 'Connect', Component: ConnectView, needsServer: true },
  { name: 'windows', title: 'Windows', Component: WindowsView, needsLessons: true },
  { name: 'mirror', title: 'Mirroring', Component: MirrorView, needsLessons: true },
  { name: 'requests', title: 'Requests', Component: RequestsView, needsServer: true },
]

export interface ShellProps extends Omit<Dashboard, 'reportError'> {
  /** Shown in the header. */
  readonly status: ComponentChildren
  /** Shown across the page, below the header. */
  readonly toolbar?: ComponentChildren
  /** Shown in a column before the view. */
  readonly guide?: ComponentChildren
}

/** The layout that live pages and replays share. */
export function Shell({ status, toolbar, guide, ...state }: ShellProps): JSX.Element {
  const [error, reportError] = useState<string | null>(null)
  const location = useLocation()
  const { features } = state.page
  const views = VIEWS.filter(
    ({ needsServer, needsLessons }) =>
      (!needsServer || features !== null) && (!needsLessons || features?.hasLessons === true),
  )
  const current = views.find(({ name }) => name === location.view) ?? CLUSTER
  return (
    <DashboardContext.Provider value={{ ...state, reportError }}>
      <header class="top">
        <button class="skip" onClick={() => document.querySelector('main')?.focus()}>
          Skip to the content
        </button>
        <h1>
          Kafkette <span class="subtitle">{state.page.title}</span>
        </h1>
        <nav aria-label="Views">
          {views.map(({ name, title }) => (
            <a key={name} href={linkTo(name)} aria-current={name === current.name && 'page'}>
              {title}
            </a>
          ))}
        </nav>
        <span role="status">{status}</span>
        <ThemeToggle />
        <div role="alert">
          {error !== null && (
            <div class="toast">
              <p>{error}</p>
              <button onClick={() => reportError(null)}>Dismiss</button>
            </div>
          )}
        </div>
      </header>
      {toolbar}
      <div class={guide === undefined ? 'columns' : 'columns with-guide'}>
        {guide}
        <main tabIndex={-1}>
          <current.Component />
        </main>
        <aside aria-label="Faults and events">
          <FaultPanel />
          <FeedPanel />
        </aside>
      </div>
    </DashboardContext.Provider>
  )
}
