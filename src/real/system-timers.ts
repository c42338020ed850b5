// Test runners replace the global timers and Date with fakes. The cluster has to keep running in
// real time, so it uses these references, which are captured when the module loads.

export const {
  setTimeout,
  clearTimeout,
  setInterval,
  clearInterval,
  setImmediate,
  clearImmediate,
  queueMicrotask,
} = globalThis

/** Milliseconds since the Unix epoch. */
export const wallClockMs: () => number = Date.now.bind(Date)

/** Milliseconds on a monotonic clock. */
export const monotonicMs: () => number = performance.now.bind(performance)
