import type { JSX } from 'preact'
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { ApplicationMap } from '../../../model/application.ts'
import { CopyButton } from '../../components/copy-button.tsx'
import { EmptyState } from '../../components/empty-state.tsx'
import { formatCount, formatNumber } from '../../format.ts'
import { StartSamplesButton } from '../../panels/traffic-panel.tsx'
import { useDashboard } from '../../state/context.ts'
import { linkTo, useLocation } from '../../state/location.ts'
import { usePolling } from '../../state/requests.ts'
import { buildGraph, type Graph, type MapNode } from './graph.ts'
import { MapDrawing, NodeLink, type Selection } from './map-drawing.tsx'
import { MapHeader } from './map-header.tsx'
import { NodeDetails } from './node-details.tsx'
import { hasProblem, NO_FILTER, visibleGraph, type MapFilter } from './visible-graph.ts'

const LISTED_UNCONNECTED = 100
/** Under load, a repaint takes CPU time from the brokers. */
const BUSY_POLL_MS = 2000

export function MapView(): JSX.Element {
  const { frame, isBusy } = useDashboard()
  const pollMs = isBusy === true ? BUSY_POLL_MS : undefined
  const { value: application, error } = usePolling<ApplicationMap>('api/application', pollMs)
  const hasFrame = frame.nodes.length > 0

  // Frames arrive more often than traffic reports, and only the latter re-render the map.
  return useMemo(
    () =>
      application === null || !hasFrame ? (
        <EmptyState title={error ?? 'Loading the map…'} />
      ) : (
        <ApplicationMap
          application={application}
          graph={buildGraph(application, frame)}
          error={error}
        />
      ),
    [application, error, hasFrame],
  )
}

interface ApplicationMapProps {
  readonly application: ApplicationMap
  readonly graph: Graph
  readonly error: string | null
}

function ApplicationMap({ application, graph, error }: ApplicationMapProps): JSX.Element {
  const { id, query } = useLocation()
  const [options, setOptions] = useState(NO_FILTER)
  const focus = query.get('focus')
  const filter: MapFilter = { ...options, focus }
  useLayoutEffect(() => setOptions({ ...options, text: '', showsOnlyProblems: false }), [focus])

  const visible = visibleGraph(graph, filter)
  const selected = id === null ? undefined : findNode(graph, filter, id)
  const selection: Selection = {
    id,
    linkTo: (target) => linkTo('map', target ?? undefined, focus === null ? {} : { focus }),
  }

  const notes = [
    error,
    id !== null && selected === undefined && `"${id}" is not on the map.`,
    visible.omittedEdges > 0 &&
      `The map omits ${formatCount(visible.omittedEdges, 'connection')}. Use the filter to see them.`,
    application.isIncomplete &&
      'Some traffic is missing, because it exceeded the limits of the map.',
  ].filter((note) => typeof note === 'string')

  const isFiltered =
    filter.text.trim() !== '' || focus !== null || filter.showsOnlyProblems || !filter.showsIdle
  const onKeyDown = ({ key }: KeyboardEvent): void => {
    if (key === 'Escape' && id !== null) location.hash = selection.linkTo(null)
  }
  useFocusReturn(id)

  return (
    <section class="map" aria-label="Map">
      <MapHeader graph={graph} filter={filter} onChange={setOptions} />
      {notes.length > 0 && <p class="callout warn">{notes.join(' ')}</p>}
      <div class="map-body" onKeyDown={onKeyDown}>
        <div class="map-surface">
          {visible.edges.length > 0 ? (
            <MapDrawing key={JSON.stringify(filter)} graph={visible} selection={selection} />
          ) : isFiltered ? (
            <EmptyState title="No connections match" />
          ) : (
            <Welcome address={application.bootstrapServers} isPrimary={selected === undefined} />
          )}
          <Unconnected nodes={visible.unconnected} selection={selection} />
        </div>
        {selected !== undefined && (
          <NodeDetails key={id} node={selected} selection={selection} nowMs={application.atMs} />
        )}
      </div>
    </section>
  )
}

/** A selected stack of topics stays open even if the text filter shows its topics separately. */
function findNode(graph: Graph, filter: MapFilter, id: string): MapNode | undefined {
  const hasId = (node: MapNode): boolean => node.id === id
  return graph.nodes.find(hasId) ?? visibleGraph(graph, { ...filter, text: '' }).nodes.find(hasId)
}

/** Returns the focus to a node when its details panel closes. */
function useFocusReturn(id: string | null): void {
  const previous = useRef(id)

  useLayoutEffect(() => {
    if (id === null && previous.current !== null) {
      document
        .querySelector<HTMLElement>(`.map-node[data-id="${CSS.escape(previous.current)}"]`)
        ?.focus()
    }
    previous.current = id
  }, [id])
}

interface WelcomeProps {
  readonly address: string
  readonly isPrimary: boolean
}

function Welcome({ address, isPrimary }: WelcomeProps): JSX.Element {
  return (
    <EmptyState title="Connect your application">
      <p>
        Point your clients at these bootstrap servers. Their services and topics will appear here.
      </p>
      <div class="map-address">
        <code>{address}</code>
        <CopyButton text={address} label="Copy address" />
      </div>
      <StartSamplesButton isPrimary={isPrimary} />
    </EmptyState>
  )
}

interface UnconnectedProps {
  readonly nodes: readonly MapNode[]
  readonly selection: Selection
}

function Unconnected({ nodes, selection }: UnconnectedProps): JSX.Element | null {
  if (nodes.length === 0) return null

  const ordered = nodes.toSorted((a, b) => Number(hasProblem(b)) - Number(hasProblem(a)))
  const omitted = nodes.length - LISTED_UNCONNECTED
  return (
    <div class="map-unconnected" role="group" aria-label="Unconnected">
      <span class="muted">{formatNumber(nodes.length)} unconnected</span>
      {ordered.slice(0, LISTED_UNCONNECTED).map((node) => (
        <NodeLink key={node.id} node={node} selection={selection} />
      ))}
      {omitted > 0 && <span class="muted">Use the filter for {formatNumber(omitted)} more</span>}
    </div>
  )
}
