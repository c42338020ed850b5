const INT_MIN = -0x8000_0000

/** Java's `String.hashCode`. */
export function javaHash(text: string): number {
  let hash = 0
  for (let index = 0; index < text.length; index += 1) {
    hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0
  }
  return hash
}

/**
 * The partition of a coordinator's topic for a group ID or transactional ID. Kafka takes the
 * absolute value of the hash here (`Utils.abs`), whereas it masks the sign bit for record keys.
 */
export function coordinatorPartition(key: string, partitionCount: number): number {
  const hash = javaHash(key)
  return hash === INT_MIN ? 0 : Math.abs(hash) % partitionCount
}
