// A delta between two JSON values. An object lists the changed fields of an object, or the changed
// indexes of an array. An array holds the value that replaces the old one.

type Container = Readonly<Record<string, unknown>>

export function deltaOf(before: unknown, after: unknown): unknown {
  const isGrown =
    isContainer(before) &&
    isContainer(after) &&
    Array.isArray(before) === Array.isArray(after) &&
    Object.keys(before).every((key) => key in after)
  if (!isGrown) return isContainer(after) ? [after] : after
  const changed = Object.entries(after).filter(
    ([key, value]) => JSON.stringify(value) !== JSON.stringify(before[key]),
  )
  return Object.fromEntries(changed.map(([key, value]) => [key, deltaOf(before[key], value)]))
}

/** Does not modify its arguments. */
export function applyDelta(before: unknown, delta: unknown): unknown {
  if (Array.isArray(delta)) return delta[0]
  if (!isContainer(delta) || !isContainer(before)) return delta
  const changed = Object.entries(delta).map(([key, inner]) => [key, applyDelta(before[key], inner)])
  return Object.assign(Array.isArray(before) ? [] : {}, before, Object.fromEntries(changed))
}

function isContainer(value: unknown): value is Container {
  return typeof value === 'object' && value !== null
}
