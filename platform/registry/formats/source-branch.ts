/** The Avro union branch that each object was read from. Its fields may fit another branch as well. */
export const sourceBranches: WeakMap<object, string> = new WeakMap()

/** Makes the copy of an object take the same branch when it is written. */
export function inheritSourceBranch(original: object, copy: object): void {
  const name = sourceBranches.get(original)
  if (name !== undefined) sourceBranches.set(copy, name)
}
