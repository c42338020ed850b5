/** Returns null where the browser denies access, as it may for a replay file. */
export function withStorage<Result>(access: (storage: Storage) => Result): Result | null {
  try {
    return access(localStorage)
  } catch {
    return null
  }
}
