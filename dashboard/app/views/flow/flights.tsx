import type { JSX } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { isTaught, type Concept } from '../../../model/concepts.ts'
import type { MessageState } from '../../../../failures/history/traffic.ts'
import { useDashboard } from '../../state/context.ts'
import { FlightSchedule, MAX_FLIGHTS, type Flight } from './flight-schedule.ts'
import { formatPath, pointAt, type Size } from './geometry.ts'
import type { Layout } from './layout.ts'
import { routesOf, spotOf, type MessagePath } from './routes.ts'
import { Token } from './token.tsx'

/** The fraction of its path at which a blocked or lost message stops. */
const BARRIER = 0.2
const COORDINATED: readonly Concept[] = ['group', 'controller', 'transaction']

interface FlightsProps {
  readonly layout: Layout
  readonly showsRoutine: boolean
  /** Disables the animation, and draws each message in the middle of an arrow. */
  readonly isStill: boolean
  readonly selected: number | null
  readonly onSelect: (id: number) => void
}

/** Screen readers and the keyboard reach the same messages through their list. */
export function Flights(props: FlightsProps): JSX.Element {
  const { layout, showsRoutine, isStill, selected, onSelect } = props
  const { frame, playback } = useDashboard()
  const { taught } = layout
  const schedule = useMemo(() => new FlightSchedule(), [])
  const [, repaint] = useState(0)
  const routesFor = useMemo(() => cachedRoutes(layout), [layout])

  const flights = schedule.flightsAt({
    frame,
    playhead: playback?.isContinuous === true ? playback : null,
    nowMs: performance.now(),
    isShown: (message) =>
      (showsRoutine || message.kind !== 'routine') &&
      isIntroduced(message, taught) &&
      routesFor(message).length > 0,
  })
  useEffect(() => {
    if (!schedule.isMoving) return undefined
    const request = requestAnimationFrame(repaint)
    return () => cancelAnimationFrame(request)
  })

  const visible = thinOutBlocked(flights)
  // A selected message stays in sight after it has arrived.
  const pinned = frame.messages.filter(
    ({ id }) => id === selected && !visible.some(({ message }) => message.id === id),
  )
  const tokens = [...visible, ...pinned.map((message) => ({ message, progress: 1 }))]
    .flatMap((flight) => routesFor(flight.message).map((route) => ({ ...flight, route })))
    .slice(-MAX_FLIGHTS)
    .map((token) => ({
      ...token,
      key: `${token.message.id} ${token.route.partition?.id ?? ''}`,
      isMarked: token.message.id === selected || token.message.id === playback?.stoppedAt,
    }))

  const hasTrails = isStill || playback?.isPaused === true
  const trailed = tokens.filter(
    ({ message, isMarked }) => isMarked || (hasTrails && message.status !== 'blocked'),
  )

  return (
    <div class="flights" aria-hidden="true">
      <Trails size={layout.size} tokens={trailed} />
      {tokens.map(({ key, message, route, progress, isMarked }) => {
        const spot = spotOf(
          pointAt(route.path, shareOf(message, isStill ? null : progress)),
          layout,
        )
        return (
          <Token
            key={key}
            {...{ message, spot, taught, isMarked, onSelect }}
            partition={route.partition}
            isStopped={isStill || progress >= 1}
          />
        )
      })}
    </div>
  )
}

interface TrailsProps {
  readonly size: Size
  readonly tokens: readonly {
    readonly key: string
    readonly route: MessagePath
    readonly isMarked: boolean
  }[]
}

function Trails({ size, tokens }: TrailsProps): JSX.Element {
  return (
    <svg class="lines" viewBox={`0 0 ${size.width} ${size.height}`}>
      {tokens.map(({ key, route, isMarked }) => (
        <polyline
          key={key}
          class={isMarked ? 'trail marked' : 'trail'}
          points={formatPath(route.path)}
        />
      ))}
    </svg>
  )
}

/** Keeps only the last blocked message of each sender, because they would overlap. */
function thinOutBlocked(flights: readonly Flight[]): readonly Flight[] {
  const blocked = flights.filter(({ message }) => message.status === 'blocked')
  const bySender = new Map(blocked.map((flight) => [flight.message.from, flight]))

  return [...bySender.values(), ...flights.filter((flight) => !blocked.includes(flight))]
}

/** Whether the course has taught enough to show the message. Records and errors come first. */
function isIntroduced(
  { kind, isResponse, error, partitions }: MessageState,
  taught: Layout['taught'],
): boolean {
  if (isTaught(taught, 'message')) return true
  if (kind === 'coordinate') return COORDINATED.some((concept) => isTaught(taught, concept))
  if (error !== undefined) return true
  return kind === 'produce' && isResponse
    ? isTaught(taught, 'acks')
    : partitions.some(({ count }) => count > 0)
}

function cachedRoutes(layout: Layout): (message: MessageState) => readonly MessagePath[] {
  const cache = new WeakMap<MessageState, readonly MessagePath[]>()
  return (message) => {
    const routes = cache.get(message) ?? routesOf(message, layout)
    cache.set(message, routes)
    return routes
  }
}

function shareOf({ status }: MessageState, progress: number | null): number {
  return status === 'blocked' || status === 'lost' ? (progress ?? 1) * BARRIER : (progress ?? 0.5)
}
