import type { SimRandom } from '../../../src/sim/sim-random.ts'
import { newestView } from './cluster-metadata.ts'
import type { SimCluster } from './sim-cluster.ts'

const LOG_FILE = /^(.+-\d+)\/\d{20}\.log$/
const METADATA_DIRECTORY = '__cluster_metadata-0'

export interface FlipRequest {
  /** `closed` is a rolled segment, `tail` the active one. */
  readonly where: string
  readonly topic: string | null
  /** -1 means any partition. */
  readonly partition: number
  /** Corrupts the replica even if no intact copy remains. */
  readonly isOverBudget: boolean
}

interface LogFile {
  readonly path: string
  readonly partition: string
  readonly sizeBytes: number
}

/**
 * Tracks corrupted replicas, so that every partition keeps one running, intact, in-sync copy from
 * which acknowledged records can be recovered.
 */
export class CorruptionTracker {
  readonly #cluster: SimCluster
  readonly #random: SimRandom
  /** Node names by partition. */
  readonly #corrupted = new Map<string, Set<string>>()

  constructor(cluster: SimCluster, random: SimRandom) {
    this.#cluster = cluster
    this.#random = random
  }

  /** Flips one bit in one of the node's logs. Returns false if no log is eligible. */
  flip(name: string, request: FlipRequest): boolean {
    const candidates = this.#filesOf(name, request).filter(
      ({ partition }) => request.isOverBudget || this.#maySpare(name, partition),
    )
    if (candidates.length === 0) return false
    const file = candidates[this.#random.below(candidates.length)]
    if (file === undefined) return false
    const corrupted = this.#corrupted.get(file.partition) ?? new Set()
    this.#corrupted.set(file.partition, corrupted.add(name))
    const byte = this.#random.below(file.sizeBytes)
    this.#cluster.machine(name).disk.flipBit(file.path, byte, this.#random.below(8))
    return true
  }

  clear(): void {
    this.#corrupted.clear()
  }

  #filesOf(name: string, request: FlipRequest): readonly LogFile[] {
    const { disk } = this.#cluster.machine(name)
    const newest = new Map<string, string>()
    const files: LogFile[] = []
    for (const [path, { size }] of disk.tree.files()) {
      const partition = LOG_FILE.exec(path)?.[1]
      if (partition === undefined || !isWanted(partition, request)) continue
      newest.set(partition, path)
      files.push({ path, partition, sizeBytes: size })
    }
    return files.filter(({ path, partition, sizeBytes }) => {
      if (sizeBytes === 0) return false
      if (request.where === 'any') return true
      return (newest.get(partition) === path) === (request.where === 'tail')
    })
  }

  #maySpare(name: string, partition: string): boolean {
    const dash = partition.lastIndexOf('-')
    const view = newestView(this.#cluster)
    const state = view?.image.partition(partition.slice(0, dash), Number(partition.slice(dash + 1)))
    const corrupted = this.#corrupted.get(partition)
    return (state?.isr ?? []).some((id) => {
      const other = this.#cluster.nodes.find(({ nodeId }) => nodeId === id)
      if (other === undefined || other.name === name) return false
      return this.#cluster.isRunning(other.name) && corrupted?.has(other.name) !== true
    })
  }
}

function isWanted(partition: string, { topic, partition: index }: FlipRequest): boolean {
  if (partition === METADATA_DIRECTORY) return topic === '__cluster_metadata'
  if (topic !== null && partition.slice(0, partition.lastIndexOf('-')) !== topic) return false
  return index === -1 || partition.endsWith(`-${index}`)
}
