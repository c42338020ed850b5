import type { JSX } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import type { MessagePartition, MessageState } from '../../../../fixture/observer/model/traffic.ts'
import { useDashboard } from '../../state/context.ts'
import { shorten } from './cell-text.ts'
import { FlightSchedule, MAX_FLIGHTS } from './flight-schedule.ts'
import { clamp, formatPath, pointAt, rem } from './geometry.ts'
import { keyColour } from './key-colour.ts'
import type { Layout } from './layout.ts'
import { routesOf, type Route } from './routes.ts'

const MAX_CHIPS = 2

interface FlightsProps {
  readonly layout: Layout
  readonly showsRoutine: boolean
  /** Draws each message at rest, in the middle of an arrow. */
  readonly isStill: boolean
  readonly selected: number | null
  readonly onSelect: (id: number) => void
}

/** Screen readers and the keyboard reach the same messages through their list. */
export function Flights(props: FlightsProps): JSX.Element {
  const { layout, showsRoutine, isStill, selected, onSelect } = props
  const { frame, playback } = useDashboard()
  const schedule = useMemo(() => new FlightSchedule(), [])
  const [, repaint] = useState(0)
  const routesFor = useMemo(() => cachedRoutes(layout), [layout])
  const flights = schedule.flightsAt({
    frame,
    playhead: playback?.isContinuous === true ? playback : null,
    nowMs: performance.now(),
    isShown: (message) =>
      (showsRoutine || message.kind !== 'routine') && routesFor(message).length > 0,
  })
  useEffect(() => {
    if (!schedule.isMoving) return undefined
    const request = requestAnimationFrame(repaint)
    return () => cancelAnimationFrame(request)
  })
  // A selected message stays in sight after it has arrived.
  const pinned = frame.messages.filter(
    ({ id }) => id === selected && !flights.some(({ message }) => message.id === id),
  )
  const tokens = [...flights, ...pinned.map((message) => ({ message, progress: 1 }))]
    .flatMap((flight) => routesFor(flight.message).map((route) => ({ ...flight, route })))
    .slice(-MAX_FLIGHTS)
    .map((token) => ({
      ...token,
      key: `${token.message.id} ${token.route.partition?.id ?? ''}`,
      isMarked: token.message.id === selected || token.message.id === playback?.stoppedAt,
    }))
  const { width, height } = layout.size
  const hasTrails = isStill || playback?.isPaused === true
  return (
    <div class="flights" aria-hidden="true">
      <svg viewBox={`0 0 ${width} ${height}`}>
        {tokens
          .filter(({ isMarked }) => hasTrails || isMarked)
          .map(({ key, route, isMarked }) => (
            <polyline
              key={key}
              class={isMarked ? 'trail marked' : 'trail'}
              points={formatPath(route.trail ?? route.path)}
            />
          ))}
      </svg>
      {tokens.map(({ key, message, route, progress, isMarked }) => {
        const { x, y } = pointAt(route.path, shareOf(message, route, isStill ? null : progress))
        const place = `translate(${centredAt(clamp(x, 2, width - 2))},${centredAt(y)})`
        const isStopped = isStill || progress >= 1
        return (
          <div
            key={key}
            class={isMarked ? 'token marked' : 'token'}
            style={{ transform: place }}
            data-message={message.id}
            // A click would miss a message that moves on before the button is released.
            onPointerDown={() => onSelect(message.id)}
          >
            <Token message={message} partition={route.partition} isStopped={isStopped} />
          </div>
        )
      })}
    </div>
  )
}

/** Whole pixels keep the text sharp, and are cheaper to composite. */
function centredAt(position: number): string {
  return `round(${rem(position)} - 50%, 1px)`
}

function cachedRoutes(layout: Layout): (message: MessageState) => readonly Route[] {
  const cache = new WeakMap<MessageState, readonly Route[]>()
  return (message) => {
    const routes = cache.get(message) ?? routesOf(message, layout)
    cache.set(message, routes)
    return routes
  }
}

function shareOf({ status }: MessageState, { barrier }: Route, progress: number | null): number {
  if (progress === null) return barrier
  return status === 'blocked' || status === 'lost' ? progress * barrier : progress
}

interface TokenProps {
  readonly message: MessageState
  readonly partition: MessagePartition | null
  readonly isStopped: boolean
}

function Token({ message, partition, isStopped }: TokenProps): JSX.Element {
  const { status } = message
  const problem = status === 'blocked' || (status === 'lost' && isStopped) ? status : null
  return useMemo(
    () => (
      <>
        {contentOf(message, partition)}
        {problem !== null && <span class={`pill ${problem}`}>{problem}</span>}
      </>
    ),
    [message, partition, problem],
  )
}

function contentOf(message: MessageState, partition: MessagePartition | null): JSX.Element {
  const { api, kind, isResponse, partitions } = message
  // An error of one partition does not concern the others.
  const error =
    partition !== null && partitions.some((each) => each.error !== undefined)
      ? partition.error
      : message.error
  const { records = [], count = 0 } = partition ?? {}
  if (error !== undefined) return <span class="pill error">✕ {error}</span>
  if (api === 'Produce' && isResponse) {
    const offset = records[0]?.offset ?? -1
    const offsets = offset < 0 ? '' : ` @${offset}${count > 1 ? `–${offset + count - 1}` : ''}`
    return <span class="pill ack">✓ ack{offsets}</span>
  }
  if (records.length === 0) {
    return <span class={`pill ${kind}`}>{isResponse ? `↩ ${api}` : api}</span>
  }
  const shown = records.slice(0, count > MAX_CHIPS ? 1 : MAX_CHIPS)
  return (
    <>
      {shown.map(({ offset, key, value, marker, transaction }, index) => (
        <span
          key={index}
          class={`chip ${marker === undefined ? (transaction ?? '') : 'marker'}`}
          style={{ '--key': keyColour(key) }}
        >
          <b>{shorten(marker ?? key ?? value ?? 'null', 10)}</b>
          {offset >= 0 && ` @${offset}`}
        </span>
      ))}
      {count > shown.length && <span class="pill">+{count - shown.length}</span>}
    </>
  )
}
