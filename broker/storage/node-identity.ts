import { ConfigError, type DiskErrorCode } from '../../src/base/errors.ts'
import { decodeConfigText, parsePropertiesText } from '../../src/base/properties-text.ts'
import { isUuid, randomUuid, type Uuid } from '../../src/base/uuid.ts'
import type { Disk } from '../../src/ports/disk.ts'
import type { Random } from '../../src/ports/random.ts'

/** The owner of a log directory (`meta.properties`, version 1). */
export interface NodeIdentity {
  readonly clusterId: string
  readonly nodeId: number
  readonly directoryId: Uuid
}

export const META_FILE = 'meta.properties'
const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown'
const MAX_META_BYTES = 65_536

/**
 * Reads a log directory's identity, or writes it on first use. Throws `ConfigError` if the
 * directory belongs to another node or cluster, so that a swapped disk is never served.
 */
export function claimDirectory(
  disk: Disk,
  random: Random,
  expected: { readonly clusterId: string; readonly nodeId: number },
): NodeIdentity {
  const stored = readMeta(disk)
  if (stored === null) {
    const identity = { ...expected, directoryId: randomUuid((count) => random.bytes(count)) }
    writeMeta(disk, identity)
    return identity
  }
  const clusterId = stored.get('cluster.id') ?? ''
  const nodeId = stored.get('node.id') ?? ''
  if (clusterId !== expected.clusterId) {
    throw new ConfigError(
      `The data directory belongs to cluster ${clusterId}, but this node is in cluster ${expected.clusterId}`,
    )
  }
  if (nodeId !== String(expected.nodeId)) {
    throw new ConfigError(
      `The data directory belongs to node ${nodeId}, but node.id is ${expected.nodeId}`,
    )
  }
  const directoryId = stored.get('directory.id') ?? ''
  if (!isUuid(directoryId)) {
    throw new ConfigError(`${META_FILE}: directory.id "${directoryId}" is not a valid UUID`)
  }
  return { ...expected, directoryId }
}

/** Syncs meta.properties and its directory entry. */
export function syncClaim(disk: Disk, done: (error: DiskErrorCode | null) => void): void {
  const file = disk.open(META_FILE)
  file.fsync((error) => {
    file.close()
    if (error === null) disk.syncDirectory('', done)
    else done(error)
  })
}

/**
 * Returns the broker epoch in the clean shutdown file, -1 if it has none, or null after a crash.
 * The file is deleted, so that the next start can detect a crash of this process.
 */
export function takeCleanShutdownFile(disk: Disk): number | null {
  if (!disk.exists(CLEAN_SHUTDOWN_FILE)) return null
  const file = disk.open(CLEAN_SHUTDOWN_FILE)
  const text = file.read(0, Math.min(file.size(), MAX_META_BYTES)).toString('utf8')
  file.close()
  disk.remove(CLEAN_SHUTDOWN_FILE)
  const [, epoch] = /"brokerEpoch":\s*(-?\d+)/.exec(text) ?? []
  return epoch === undefined ? -1 : Number(epoch)
}

/** Records that all logs were flushed and closed, and under which broker epoch (KIP-966). */
export function writeCleanShutdownFile(disk: Disk, brokerEpoch: number): void {
  const file = disk.open(CLEAN_SHUTDOWN_FILE)
  file.truncate(0)
  file.append([Buffer.from(JSON.stringify({ version: 0, brokerEpoch }))])
  file.close()
}

/** Writes meta.properties, replacing any previous identity. */
export function writeMeta(disk: Disk, { clusterId, nodeId, directoryId }: NodeIdentity): void {
  const temporary = `${META_FILE}.tmp`
  disk.remove(temporary)
  const file = disk.open(temporary)
  const lines = [
    '#',
    'version=1',
    `cluster.id=${clusterId}`,
    `node.id=${nodeId}`,
    `directory.id=${directoryId}`,
  ]
  file.append([Buffer.from(`${lines.join('\n')}\n`)])
  file.close()
  disk.rename(temporary, META_FILE)
}

/** The entries of meta.properties; null if the file is missing or empty. */
export function readMeta(disk: Disk): ReadonlyMap<string, string> | null {
  const stored = disk.exists(META_FILE) ? readProperties(disk, META_FILE) : null
  // A power loss before the first sync leaves an empty file. No data was stored by then.
  return stored === null || stored.size === 0 ? null : stored
}

function readProperties(disk: Disk, path: string): Map<string, string> {
  const file = disk.open(path)
  const text = decodeConfigText(file.read(0, Math.min(file.size(), MAX_META_BYTES)))
  file.close()
  const entries = Object.entries(parsePropertiesText(text))
  // A block that a power loss filled with zeros parses as a key without a value.
  return new Map(entries.flatMap(([key, value]) => (value === '' ? [] : [[key, value.trim()]])))
}
