import type { JSX } from 'preact'
import type { Concept } from '../../model/concepts.ts'
import type { Dashboard } from '../state/context.ts'
import type { ViewName } from '../state/location.ts'
import { ClusterView } from './cluster/cluster-view.tsx'
import { ConnectView } from './connect/connect-view.tsx'
import { FlowView } from './flow/flow-view.tsx'
import { GroupsView } from './groups/groups-view.tsx'
import { MapView } from './map/map-view.tsx'
import { RequestsView } from './requests-view.tsx'
import { SchemasView } from './schemas/schemas-view.tsx'
import { TopicsView } from './topics/topics-view.tsx'
import { TransactionsView } from './transactions-view.tsx'

type PageState = Pick<Dashboard, 'page' | 'frame' | 'trace'>

export interface View {
  readonly name: ViewName
  readonly title: string
  readonly Component: () => JSX.Element | null
  /** Whether the page has the data that the view needs. */
  readonly exists: (state: PageState, name: ViewName) => boolean
  /** The course links to the view once it has taught this concept. */
  readonly concept?: Concept
  /** Whether the view fills the visible area exactly, instead of scrolling. */
  readonly isFitted?: boolean
}

export const FLOW: View = {
  name: 'flow',
  title: 'Flow',
  Component: FlowView,
  exists: hasCluster,
  isFitted: true,
}

export const VIEWS: readonly View[] = [
  {
    name: 'map',
    title: 'Map',
    Component: MapView,
    exists: ({ page }) => page.features?.hasMap === true,
    isFitted: true,
  },
  FLOW,
  { name: 'topics', title: 'Topics', Component: TopicsView, exists: hasCluster, concept: 'isr' },
  { name: 'groups', title: 'Groups', Component: GroupsView, exists: hasCluster, concept: 'lag' },
  {
    name: 'schemas',
    title: 'Schemas',
    Component: SchemasView,
    concept: 'transaction',
    exists: (state, name) =>
      state.page.features?.registryUrl !== undefined || hasExhibit(state, name),
  },
  {
    name: 'connect',
    title: 'Connect',
    Component: ConnectView,
    exists: hasServer,
    concept: 'transaction',
  },
  {
    name: 'cluster',
    title: 'Cluster',
    Component: ClusterView,
    exists: hasCluster,
    concept: 'leader-epoch',
  },
  {
    name: 'transactions',
    title: 'Transactions',
    Component: TransactionsView,
    exists: hasCluster,
    concept: 'transaction',
  },
  {
    name: 'requests',
    title: 'Requests',
    Component: RequestsView,
    exists: (state) => hasServer(state) || state.trace !== undefined,
    concept: 'message',
  },
]

/** The recording of a lesson has nothing but its exhibits. */
export function hasCluster({ frame }: PageState): boolean {
  return frame.nodes.length > 0 || frame.exhibits.length === 0
}

function hasServer({ page }: PageState): boolean {
  return page.features !== null
}

export function hasExhibit({ frame }: PageState, name: ViewName): boolean {
  return frame.exhibits.some(({ view }) => view === name)
}
