/** Also recognizes promises from another realm, such as those of a plugin in a jest test. */
export function isPromise<T>(result: T | Promise<T>): result is Promise<T> {
  return typeof (result as Partial<Promise<T>> | null)?.then === 'function'
}

/** Calls `map` with the result, synchronously unless it is a promise. */
export function andThen<T, Mapped>(
  result: T | Promise<T>,
  map: (value: T) => Mapped | Promise<Mapped>,
): Mapped | Promise<Mapped> {
  return isPromise(result) ? result.then(map) : map(result)
}
