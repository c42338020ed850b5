import { distance } from 'fastest-levenshtein'

/**
 * The most similar known name, or null if none is within `limit` edits: by default 2 or a third of
 * the length of `name`, whichever is larger. The first name wins a tie.
 */
export function nearestName(
  name: string,
  known: Iterable<string>,
  limit: number = Math.max(2, Math.floor(name.length / 3)),
): string | null {
  let best: string | null = null
  let bestDistance = limit + 1
  for (const candidate of known) {
    // The distance is at least the difference in length, and is slow to compute for a long name.
    if (Math.abs(name.length - candidate.length) >= bestDistance) continue
    const edits = distance(name.toLowerCase(), candidate.toLowerCase())
    if (edits < bestDistance) {
      best = candidate
      bestDistance = edits
    }
  }
  return best
}

/** Returns ` (did you mean "x"?)`, or the empty string if no known name is similar. */
export function didYouMean(name: string | undefined, known: Iterable<string>): string {
  // JavaScript callers may omit the name.
  const nearest = nearestName(name ?? '', known)
  return nearest === null ? '' : ` (did you mean "${nearest}"?)`
}
