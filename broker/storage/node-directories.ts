import type { Config } from '../../src/base/config-def.ts'
import { ConfigError, DiskError, messageOf, type DiskErrorCode } from '../../src/base/errors.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { Disk } from '../../src/ports/disk.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import {
  claimDirectory,
  writeCleanShutdownFile,
  syncClaim,
  takeCleanShutdownFile,
} from './node-identity.ts'
import { logPathsOf, validateCordonedDirs } from '../config/log-paths.ts'
import type { OpenedDirectory } from '../replica/log-manager/log-directories.ts'

/** The opened and validated directories of a node. */
export interface NodeDirectories {
  /** The id of the directory that holds the metadata log. */
  readonly metadataId: Uuid
  /** The broker epoch at the last clean shutdown, or -1 if unknown; null after a crash. */
  readonly previousBrokerEpoch: number | null
  /** In the order of `log.dirs`. */
  readonly logs: readonly OpenedDirectory[]
}

interface ExpectedIdentity {
  readonly clusterId: string
  readonly nodeId: number
}

/**
 * Opens and claims all log directories. An unreadable one is marked offline, unless it holds the
 * metadata log, which is fatal. Throws `ConfigError` if a directory belongs to another node or
 * cluster, or if two have the same id.
 */
export function openDirectories(
  config: Config,
  ports: NodePorts,
  expected: ExpectedIdentity,
): NodeDirectories {
  const problem = validateCordonedDirs(config, config.list('cordoned.log.dirs'))
  if (problem !== null) throw new ConfigError(problem)
  const paths = logPathsOf(config)
  const metadata = claim(ports.disk, ports, expected)
  const logs = paths.logs.map((path): OpenedDirectory => {
    if (path === paths.metadata) return { path, opened: metadata }
    try {
      return { path, opened: claim(openDisk(ports, path), ports, expected) }
    } catch (error) {
      if (error instanceof ConfigError) throw new ConfigError(`${path}: ${error.message}`)
      if (!(error instanceof DiskError)) throw error
      ports.events.emit('log-directory.offline', { path, error: messageOf(error) })
      return { path, opened: null }
    }
  })
  validateUniqueIds([{ path: paths.metadata, opened: metadata }, ...logs])
  const { id, previousBrokerEpoch } = metadata
  return { metadataId: id, previousBrokerEpoch, logs }
}

/**
 * Syncs each meta.properties, which must happen before the node joins the cluster. `done` receives
 * the result for the metadata log directory, and `onFailed` the failures of the others.
 */
export function syncClaims(
  ports: NodePorts,
  { logs }: NodeDirectories,
  onFailed: (path: string, code: DiskErrorCode) => void,
  done: (error: DiskErrorCode | null) => void,
): void {
  const others = logs.filter(({ opened }) => opened !== null && opened.disk !== ports.disk)
  let left = others.length + 1
  let failure: DiskErrorCode | null = null
  const end = (): void => {
    left -= 1
    if (left === 0) done(failure)
  }
  syncClaim(ports.disk, (error) => {
    failure = error
    end()
  })
  for (const { path, opened } of others) {
    if (opened === null) continue
    syncClaim(opened.disk, (error) => {
      if (error !== null) onFailed(path, error)
      end()
    })
  }
}

/** Writes the clean shutdown file to each online directory. Throws `DiskError`. */
export function writeCleanShutdownFiles(
  ports: NodePorts,
  online: readonly { readonly disk: Disk }[],
  brokerEpoch: number,
): void {
  writeCleanShutdownFile(ports.disk, brokerEpoch)
  for (const { disk } of online) {
    if (disk !== ports.disk) writeCleanShutdownFile(disk, brokerEpoch)
  }
}

type Claimed = NonNullable<OpenedDirectory['opened']> & {
  readonly previousBrokerEpoch: number | null
}

function claim(disk: Disk, { random }: NodePorts, expected: ExpectedIdentity): Claimed {
  const { directoryId: id } = claimDirectory(disk, random, expected)
  const previousBrokerEpoch = takeCleanShutdownFile(disk)
  return { id, disk, isCleanStart: previousBrokerEpoch !== null, previousBrokerEpoch }
}

function openDisk({ logDisk }: NodePorts, path: string): Disk {
  if (logDisk !== undefined) return logDisk(path)
  throw new ConfigError(`log.dirs: this node supports only one directory and cannot open ${path}`)
}

function validateUniqueIds(directories: readonly OpenedDirectory[]): void {
  const paths = new Map<Uuid, string>()
  for (const { path, opened } of directories) {
    if (opened === null) continue
    const other = paths.get(opened.id)
    if (other !== undefined && other !== path) {
      throw new ConfigError(
        `Duplicate directory ID ${opened.id} found. It was the ID of ${other}, but also of ${path}`,
      )
    }
    paths.set(opened.id, path)
  }
}
