import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import { ThemeToggle } from './components/theme-toggle.tsx'
import { FaultPanel } from './panels/fault-panel.tsx'
import { FeedPanel } from './panels/feed-panel.tsx'
import { TrafficPanel } from './panels/traffic-panel.tsx'
import { DashboardContext, type Dashboard } from './state/context.ts'
import { linkTo, openingView, useLocation, type ViewName } from './state/location.ts'
import { ClusterView } from './views/cluster/cluster-view.tsx'
import { ConnectView } from './views/connect/connect-view.tsx'
import { FlowView } from './views/flow/flow-view.tsx'
import { GroupsView } from './views/groups/groups-view.tsx'
import { MirrorView } from './views/mirror/mirror-view.tsx'
import { RequestsView } from './views/requests-view.tsx'
import { SchemasView } from './views/schemas/schemas-view.tsx'
import { TopicsView } from './views/topics/topics-view.tsx'
import { TransactionsView } from './views/transactions-view.tsx'
import { WindowsView } from './views/windows/windows-view.tsx'

interface View {
  readonly name: ViewName
  readonly title: string
  readonly Component: () => JSX.Element | null
  /** Whether it needs more than the frames, which is all that a replay has. */
  readonly needsServer?: boolean
  /** Whether it shows a lesson's exhibit, and exists only while the frame has one. */
  readonly isExhibit?: boolean
}

const FLOW: View = { name: 'flow', title: 'Flow', Component: FlowView }
const VIEWS: readonly View[] = [
  FLOW,
  { name: 'cluster', title: 'Cluster', Component: ClusterView },
  { name: 'topics', title: 'Topics', Component: TopicsView },
  { name: 'groups', title: 'Groups', Component: GroupsView },
  { name: 'transactions', title: 'Transactions', Component: TransactionsView },
  { name: 'connect', title: 'Connect', Component: ConnectView, needsServer: true },
  { name: 'schemas', title: 'Schemas', Component: SchemasView, isExhibit: true },
  { name: 'windows', title: 'Windows', Component: WindowsView, isExhibit: true },
  { name: 'mirror', title: 'Mirroring', Component: MirrorView, isExhibit: true },
  { name: 'requests', title: 'Requests', Component: RequestsView, needsServer: true },
]

export interface ShellProps extends Omit<Dashboard, 'reportError'> {
  /** Shown in the header. */
  readonly status: ComponentChildren
  /** Shown across the page, below the header. */
  readonly toolbar?: ComponentChildren
  /** Shown before the view, in an area that scrolls: a column, or a row on a narrow screen. */
  readonly guide?: ComponentChildren
  /** Shown in a box that covers part of the guide or of the events, but not the view. */
  readonly inspector?: ComponentChildren
}

/** The layout that live pages, replays and the playground share. */
export function Shell({ status, toolbar, guide, inspector, ...state }: ShellProps): JSX.Element {
  const [error, reportError] = useState<string | null>(null)
  const location = useLocation()
  const { trace } = state
  const { features } = state.page
  const { exhibits, nodes } = state.frame
  // The recording of a lesson has nothing but its exhibits.
  const hasCluster = nodes.length > 0 || exhibits.length === 0
  const views = VIEWS.filter(({ name, needsServer, isExhibit }) =>
    isExhibit
      ? exhibits.some(({ view }) => view === name)
      : hasCluster &&
        (!needsServer || features !== null || (name === 'requests' && trace !== undefined)),
  )
  const current =
    views.find(({ name }) => name === (location.view || openingView(trace))) ?? views[0] ?? FLOW
  return (
    <DashboardContext.Provider value={{ ...state, reportError }}>
      <header class="top">
        <button class="skip" onClick={() => document.querySelector('main')?.focus()}>
          Skip to the content
        </button>
        <h1>Kafkette {trace === undefined && <span class="subtitle">{state.page.title}</span>}</h1>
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
        {guide !== undefined && <div class="guide">{guide}</div>}
        <div class={current === FLOW ? 'content fitted' : 'content'}>
          <main tabIndex={-1}>
            <current.Component key={state.playback?.runNumber} />
          </main>
          <aside aria-label="Faults and events">
            {features?.hasSampleClients === true && <TrafficPanel />}
            {hasCluster && <FaultPanel />}
            <FeedPanel />
          </aside>
        </div>
        <div class="inspector-slot">{inspector}</div>
      </div>
    </DashboardContext.Provider>
  )
}
