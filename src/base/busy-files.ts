/** About a second in total. Virus scanners and indexers on Windows hold new files open briefly. */
export const BUSY_RETRY_DELAYS_MS: readonly number[] = [1, 5, 20, 75, 200, 700]

/** Whether this is how Windows rejects a rename or deletion because a file is open. */
export function isBusyError(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException
  return code === 'EPERM' || code === 'EBUSY'
}
