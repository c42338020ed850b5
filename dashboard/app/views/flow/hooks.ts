import type { RefObject } from 'preact'
import { useContext, useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { Frame } from '../../../model/frame.ts'
import { ControlsContext } from './actions/actions-provider.tsx'
import type { ClientButtons } from './client-layout.ts'
import { GLIDE_MS } from './flight-schedule.ts'
import type { Size } from './geometry.ts'

const REDRAW_MS = 150

/** The size of an element in rem; null until it has been measured. */
export function useSize(ref: RefObject<HTMLElement | null>): Size | null {
  const [size, setSize] = useState<Size | null>(null)
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => {
      const unit = parseFloat(getComputedStyle(document.documentElement).fontSize)
      const { width = 0, height = 0 } = entry?.contentRect ?? {}
      setSize(width > 0 && height > 0 ? { width: width / unit, height: height / unit } : null)
    })
    if (ref.current !== null) observer.observe(ref.current)
    return () => observer.disconnect()
  }, [ref])
  return size
}

/** The buttons for which the layout has to leave room. */
export function useButtons(): ClientButtons {
  const controls = useContext(ControlsContext)

  return useMemo(
    () =>
      new Map(
        controls?.actions.machines.map(({ endpoint, sender, verbs }) => [
          endpoint,
          sender !== undefined ? 'send' : verbs.length > 0 ? 'power' : 'menu',
        ]),
      ),
    [controls],
  )
}

export function usePrefersReducedMotion(): boolean {
  const [query] = useState(() => matchMedia('(prefers-reduced-motion: reduce)'))
  // Chromium may omit the change event if every render reads `matches`.
  const [matches, setMatches] = useState(() => query.matches)
  useLayoutEffect(() => {
    const update = (): void => setMatches(query.matches)
    query.addEventListener('change', update)
    return () => query.removeEventListener('change', update)
  }, [query])
  return matches
}

/**
 * While the playground plays, messages move with every repaint, but the logs and clients change at
 * most once in `REDRAW_MS`. Nobody can read them faster, and they cost the most to draw.
 */
export function useThrottledFrame(frame: Frame, isPlaying: boolean): Frame {
  const drawn = useRef({ frame, changedMs: -Infinity })
  const last = drawn.current
  const nowMs = performance.now()
  if (isPlaying && nowMs - last.changedMs < REDRAW_MS) return last.frame

  const hasChanged =
    frame.partitions !== last.frame.partitions || frame.clients !== last.frame.clients
  drawn.current = { frame, changedMs: hasChanged ? nowMs : last.changedMs }
  return frame
}

/** During a step forward, returns the previous frame, so that a log changes as the message lands. */
export function useFrameBeforeArrival(frame: Frame, stoppedAt: number | null): Frame {
  const state = useRef({ frame, stoppedAt, held: null as Frame | null })
  const [, repaint] = useState(0)
  const last = state.current
  const isNewStop = stoppedAt !== last.stoppedAt
  const isForward = stoppedAt !== null && frame.atMs >= last.frame.atMs
  state.current = {
    frame,
    stoppedAt,
    held: isNewStop ? (isForward ? last.frame : null) : last.held,
  }
  useEffect(() => {
    if (state.current.held === null) return undefined
    const timer = setTimeout(() => {
      state.current.held = null
      repaint((count) => count + 1)
    }, GLIDE_MS)
    return () => clearTimeout(timer)
  }, [stoppedAt])
  return state.current.held ?? frame
}
