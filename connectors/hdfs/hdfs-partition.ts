import { createHash, randomUUID } from 'node:crypto'
import { RetriableConnectError } from '../../connect/api/index.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import type { FileNames, FinishedBatch, Overlap, PartitionStore } from '../storage/store.ts'
import type { UploadLimit } from '../storage/upload-limit.ts'
import type { FileSystem } from './file-system.ts'
import type { HdfsPaths } from './hdfs-paths.ts'

const UNCLAIMED = 'unclaimed'
const NO_BATCH = 'none'
const CLAIMED = 'Another task has claimed the partition in HDFS'
const MARKER = /^(\d+)\+([\w-]+)\+[\w-]+$/

export interface HdfsPartitionOptions extends TopicPartition, HdfsPaths {
  readonly fileSystem: FileSystem
  readonly limit: UploadLimit
}

interface Marker {
  readonly name: string
  /** All records before this offset are committed. -1 if no task has claimed the partition. */
  readonly offset: number
  /** The staging directory of the last committed batch. */
  readonly batch: string
}

/**
 * Commits the batches of one Kafka partition atomically. A batch is written to a staging directory,
 * committed by renaming the partition's marker to `OFFSET+BATCH+NONCE`, and then moved into place.
 * A new task claims the partition by renaming the marker too, so its predecessor cannot commit.
 */
export class HdfsPartition implements PartitionStore {
  readonly names: FileNames
  readonly #options: HdfsPartitionOptions
  readonly #files: FileSystem
  readonly #markerDirectory: string
  readonly #stagingDirectory: string
  /** Null until the partition is claimed, and after a commit with an unknown result. */
  #marker: Marker | null = null

  constructor(options: HdfsPartitionOptions) {
    const { topic, partition, topicsDirectory, logsDirectory } = options
    this.names = options.names
    this.#options = options
    this.#files = options.fileSystem
    // Connectors that share logs.dir but not topics.dir must not share offsets.
    const canonical = topicsDirectory.split('/').filter(Boolean).join('/')
    const destination = createHash('sha256').update(canonical).digest('hex').slice(0, 16)
    this.#markerDirectory = `${logsDirectory}/${topic}/${partition}/${destination}`
    this.#stagingDirectory = `${topicsDirectory}/+tmp/${topic}+${partition}`
  }

  async recover(): Promise<number> {
    return (this.#marker ?? (await this.#claim())).offset
  }

  async publish({ startOffset, nextOffset, files }: FinishedBatch): Promise<Overlap | null> {
    let marker = this.#marker
    if (marker === null) {
      marker = await this.#claim()
      if (marker.offset > startOffset) return { endOffsets: new Map() }
    }
    this.#marker = null
    const { names, limit } = this.#options
    const batch = randomUUID()
    const staged = files.flatMap((file) =>
      file.contents.map(({ extension, data }) => ({ path: names.pathOf(file) + extension, data })),
    )
    await limit.map(staged, ({ path, data }) =>
      this.#files.write(`${this.#stagingDirectory}/${batch}/${path}`, data),
    )
    const committed = await this.#replaceMarker(marker, nextOffset, batch)
    await this.#moveIntoPlace(
      batch,
      staged.map(({ path }) => path),
    )
    this.#marker = committed
    return null
  }

  async #claim(): Promise<Marker> {
    // We list the batches before the claim, because any later batch belongs to a later owner.
    const abandoned = await this.#files.list(this.#stagingDirectory)
    const previous = await this.#findMarker()
    const offset = previous.offset >= 0 ? previous.offset : await this.#findOffsetInFileNames()
    const marker = await this.#replaceMarker(previous, offset, previous.batch)
    if (previous.offset < 0) await this.#checkIsOnlyMarker(marker)
    const paths = await this.#listFiles(`${this.#stagingDirectory}/${marker.batch}`)
    await this.#moveIntoPlace(marker.batch, paths)
    for (const { name } of abandoned) await this.#files.remove(`${this.#stagingDirectory}/${name}`)
    return (this.#marker = marker)
  }

  /** There are several markers only if tasks have raced to create the first one. */
  async #findMarker(): Promise<Marker> {
    const list = async (): Promise<Marker[]> =>
      (await this.#files.list(this.#markerDirectory))
        .map(({ name }) => parseMarker(name))
        .sort((a, b) => b.offset - a.offset)
    let markers = await list()
    if (markers.length === 0) {
      await this.#files.makeDirectory(`${this.#markerDirectory}/${UNCLAIMED}`)
      markers = await list()
    }
    const [latest = parseMarker(UNCLAIMED), ...others] = markers
    for (const { name } of others) await this.#files.remove(`${this.#markerDirectory}/${name}`)
    return latest
  }

  /** A slow task can create the initial marker again after another one has claimed it. */
  async #checkIsOnlyMarker({ name }: Marker): Promise<void> {
    if ((await this.#files.list(this.#markerDirectory)).length === 1) return
    await this.#files.remove(`${this.#markerDirectory}/${name}`)
    throw new RetriableConnectError(CLAIMED)
  }

  async #replaceMarker(previous: Marker, offset: number, batch: string): Promise<Marker> {
    const name = `${offset}+${batch}+${randomUUID()}`
    const directory = this.#markerDirectory
    if (await this.#files.rename(`${directory}/${previous.name}`, `${directory}/${name}`)) {
      return { name, offset, batch }
    }
    throw new RetriableConnectError(CLAIMED)
  }

  /** Continues after files that Confluent's sink has written. */
  async #findOffsetInFileNames(): Promise<number> {
    const { topic, partition, topicsDirectory } = this.#options
    const prefix = `${topic}+${partition}+`
    let offset = 0
    for (const path of await this.#listFiles(`${topicsDirectory}/${topic}`)) {
      const name = path.slice(path.lastIndexOf('/') + 1)
      const match = name.startsWith(prefix) && /^\d+\+(\d+)(?:\.|$)/.exec(name.slice(prefix.length))
      if (match) offset = Math.max(offset, Number(match[1]) + 1)
    }
    return offset
  }

  /** A previous owner may be moving the same files. */
  async #moveIntoPlace(batch: string, paths: readonly string[]): Promise<void> {
    const staging = `${this.#stagingDirectory}/${batch}`
    await this.#options.limit.map(paths, async (path) => {
      const target = `${this.#options.topicsDirectory}/${path}`
      if (await this.#files.rename(`${staging}/${path}`, target)) return
      await this.#files.makeDirectory(target.slice(0, target.lastIndexOf('/')))
      await this.#files.rename(`${staging}/${path}`, target)
    })
    await this.#files.remove(staging)
  }

  /** Returns the paths of all files below a directory, relative to it. */
  async #listFiles(directory: string): Promise<string[]> {
    const paths: string[] = []
    for (const { name, isDirectory } of await this.#files.list(directory)) {
      if (!isDirectory) paths.push(name)
      else
        for (const path of await this.#listFiles(`${directory}/${name}`))
          paths.push(`${name}/${path}`)
    }
    return paths
  }
}

function parseMarker(name: string): Marker {
  const [, offset = -1, batch = NO_BATCH] = MARKER.exec(name) ?? []
  return { name, offset: Number(offset), batch }
}
