// Captured before the sandbox of a simulated client replaces it.
// oxlint-disable-next-line no-restricted-globals
const setImmediateOfHost = globalThis.setImmediate

/** Waits one turn of the real event loop, so that pending microtasks and next ticks have run. */
export function realTurn(): Promise<void> {
  return new Promise((resolve) => {
    setImmediateOfHost(resolve)
  })
}
