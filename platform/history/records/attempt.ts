/** Any bytes can be on the network, and observing them must never fail a run. */
export function attempt<Result>(decode: () => Result): Result | null {
  try {
    return decode()
  } catch {
    return null
  }
}
