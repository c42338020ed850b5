/** Two readings of the wall clock can differ this much from the time between them. */
const WALL_RESOLUTION_MS = 1
/** Readings stay distinct, because the checks order events by their times. */
const MIN_STEP_MS = 1e-6

/**
 * Returns a monotonic clock that follows `preciseMs` while that keeps pace with `wallMs`, and
 * otherwise `wallMs`. Bun's fake timers stop and move all of its monotonic clocks.
 */
export function correctedClock(preciseMs: () => number, wallMs: () => number): () => number {
  let lastPreciseMs = preciseMs()
  let lastWallMs = wallMs()
  let nowMs = lastPreciseMs

  return () => {
    const currentPreciseMs = preciseMs()
    const preciseStepMs = currentPreciseMs - lastPreciseMs
    const wallStepMs = wallMs() - lastWallMs
    lastPreciseMs = currentPreciseMs
    lastWallMs += wallStepMs

    const keepsPace = preciseStepMs > 0 && Math.abs(preciseStepMs - wallStepMs) < WALL_RESOLUTION_MS
    nowMs += Math.max(keepsPace ? preciseStepMs : wallStepMs, MIN_STEP_MS)
    return nowMs
  }
}
