import type { Random } from '../../../src/ports/random.ts'

const UNIQUE_BYTES = 16
const MAX_NAME_LENGTH = 255
const FUTURE = /^(.+-\d+)\.[0-9a-f]{32}-future$/
const DELETED = /^.+\.[0-9a-f]{32}-delete$/

/** Kafka's folder name for a future log. */
export function futureFolder(key: string, random: Random): string {
  return `${key}.${unique(random)}-future`
}

/** Kafka's folder name for a log awaiting deletion. A long name is shortened to fit. */
export function deletedFolder(key: string, random: Random): string {
  const suffix = `.${unique(random)}-delete`
  return key.slice(0, MAX_NAME_LENGTH - suffix.length) + suffix
}

/** The `topic-partition` of a future log's folder; null for other folders. */
export function keyOfFuture(folder: string): string | null {
  return FUTURE.exec(folder)?.[1] ?? null
}

export function isDeletedFolder(folder: string): boolean {
  return DELETED.test(folder)
}

/** Whether the future log's folder name would exceed the file name limit. */
export function isTooLongToMove(key: string): boolean {
  return key.length + '.-future'.length + 2 * UNIQUE_BYTES > MAX_NAME_LENGTH
}

function unique(random: Random): string {
  return random.bytes(UNIQUE_BYTES).toString('hex')
}
