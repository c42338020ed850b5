import { createHash, timingSafeEqual } from 'node:crypto'

/** Compares in constant time. Hashing gives both secrets the same length, which that requires. */
export function isSameSecret(a: string, b: string): boolean {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest()
  return timingSafeEqual(digest(a), digest(b))
}
