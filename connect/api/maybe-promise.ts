/** Also recognizes promises from another realm, such as those of a plugin in a jest test. */
export function isPromise<T>(result: T | Promise<T>): result is Promise<T> {
  return typeof (result as Partial<Promise<T>> | null)?.then === 'function'
}

/** Calls `next` with the result, synchronously unless it is a promise. */
export function andThen<T, Next>(
  result: T | Promise<T>,
  next: (value: T) => Next | Promise<Next>,
): Next | Promise<Next> {
  return isPromise(result) ? result.then(next) : next(result)
}
