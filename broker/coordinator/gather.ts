/**
 * Collects `count` indexed results in any order, then calls `done` once. If `count` is 0, `done` is
 * called immediately.
 */
export function gather<Result>(
  count: number,
  done: (results: readonly Result[]) => void,
): (index: number, result: Result) => void {
  const results: Result[] = []
  let missing = count
  if (count === 0) done(results)
  return (index, result) => {
    results[index] = result
    missing -= 1
    if (missing === 0) done(results)
  }
}
