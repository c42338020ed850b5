import type { Cluster, ClusterLink, ReadRecord } from '../../../fixture/index.ts'
import type {
  MirrorRow,
  MirrorSide,
  MirrorState,
  RecordPlace,
} from '../../../dashboard/model/index.ts'
import { OffsetSpec } from '../../../src/client/index.ts'

const SHOWN_ROWS = 20
const SHOWN_VALUE_LENGTH = 40

export interface MirrorWatchOptions {
  readonly primary: Cluster
  readonly backup: Cluster
  readonly topic: string
  readonly group: string
  /** Ends the watch, which then keeps its last state. */
  readonly signal: AbortSignal
}

/** Reads a topic, its remote topic and a group's offsets from the two clusters. */
export class MirrorWatch {
  readonly source: TopicWatch
  readonly target: TopicWatch
  /** Null until the lesson has started MirrorMaker. */
  link: ClusterLink | null = null
  readonly #options: MirrorWatchOptions
  readonly #polling = new Set<TopicWatch>()
  #checkpoint: MirrorState['checkpoint'] = null
  #isCut = false

  constructor(options: MirrorWatchOptions) {
    const { primary, backup, topic, group } = options
    this.#options = options
    this.source = new TopicWatch('primary', primary, group, (name) => name === topic)
    this.target = new TopicWatch('backup', backup, group, (name) => name.endsWith(topic))
  }

  cut(): void {
    this.link?.cut()
    this.#isCut = true
  }

  /** Returns the last state at once and starts another read, because a cluster may not respond. */
  state(): MirrorState {
    for (const side of [this.source, this.target]) {
      if (this.#options.signal.aborted || this.#polling.has(side)) continue
      this.#polling.add(side)
      void this.#read(side)
        .catch(() => undefined)
        .finally(() => this.#polling.delete(side))
    }
    const rows = this.rows()
    const shown = rows.slice(-SHOWN_ROWS)
    const isRunning = this.link !== null && !this.#options.signal.aborted
    return {
      link: isRunning ? (this.#isCut ? 'cut' : 'running') : 'stopped',
      group: this.#options.group,
      source: this.source.state,
      target: this.target.state,
      lag: rows.filter(({ copy }) => copy === null).length,
      checkpoint: this.#checkpoint,
      rows: shown,
      omitted: rows.length - shown.length,
    }
  }

  /** Reads both clusters, except one that is down. */
  async refresh(): Promise<void> {
    await Promise.all([this.#read(this.source), this.#read(this.target)])
  }

  /** Pairs each source record with its first copy. Equal records are paired in order. */
  rows(): readonly MirrorRow[] {
    const copies = Map.groupBy(this.target.records, identityOf)
    return this.source.records.map((record) => {
      const copy = copies.get(identityOf(record))?.shift()
      return {
        value: record.value?.slice(0, SHOWN_VALUE_LENGTH) ?? null,
        original: this.source.placeOf(record),
        copy: copy === undefined ? null : this.target.placeOf(copy),
      }
    })
  }

  async #read(side: TopicWatch): Promise<void> {
    if (!side.isUp) return
    await side.read()
    if (side !== this.target || this.link === null) return
    const checkpoints = await this.link.translateOffsets(this.#options.group)
    const found = checkpoints.find(({ partition }) => partition === 0)
    if (found !== undefined) {
      this.#checkpoint = { upstreamOffset: found.upstreamOffset, offset: found.offset }
    }
  }
}

/** Follows partition 0 of one topic. */
class TopicWatch {
  readonly records: ReadRecord[] = []
  /** The offsets that the group's consumer has processed on this cluster. */
  readonly processed = new Set<number>()
  readonly #alias: string
  readonly #k: Cluster
  readonly #group: string
  readonly #isTopic: (name: string) => boolean
  #offsets: Pick<MirrorSide, 'log' | 'committed'> = { log: null, committed: null }
  #startedReads = 0
  #appliedRead = 0

  constructor(alias: string, k: Cluster, group: string, isTopic: (name: string) => boolean) {
    this.#alias = alias
    this.#k = k
    this.#group = group
    this.#isTopic = isTopic
  }

  get isUp(): boolean {
    return this.#k.brokers.some(({ isResponsive }) => isResponsive)
  }

  get state(): MirrorSide {
    return { alias: this.#alias, isUp: this.isUp, ...this.#offsets }
  }

  placeOf({ offset }: ReadRecord): RecordPlace {
    return { offset, isProcessed: this.processed.has(offset) }
  }

  async read(): Promise<void> {
    const number = ++this.#startedReads
    const topic = (await this.#k.admin.listTopics()).find(({ name }) => this.#isTopic(name))?.name
    if (topic === undefined) return
    const [start, end, committed] = await Promise.all([
      this.#listOffset(topic, OffsetSpec.EARLIEST),
      this.#listOffset(topic, OffsetSpec.LATEST),
      this.#k.admin.groups.offsets(this.#group),
    ])
    const from = Math.max(start, this.#nextOffset)
    const records = from < end ? await this.#k.read(topic, { from }) : []
    // The page's polling and the lesson read concurrently, and may finish in either order.
    if (number < this.#appliedRead) return
    this.#appliedRead = number
    for (const record of records) {
      const { partition, offset } = record
      if (partition === 0 && offset >= this.#nextOffset && offset < end) this.records.push(record)
    }
    const log = { topic, start, end }
    this.#offsets = { log, committed: committed.get(`${topic}-0`)?.offset ?? null }
  }

  get #nextOffset(): number {
    return (this.records.at(-1)?.offset ?? -1) + 1
  }

  async #listOffset(topic: string, timestampMs: number): Promise<number> {
    const found = await this.#k.admin.listOffsets([{ topic, partition: 0, timestampMs }])
    return found.get(`${topic}-0`)?.offset ?? 0
  }
}

/** MirrorMaker preserves these fields, but not the offset. */
function identityOf({ timestampMs, key, value }: ReadRecord): string {
  return JSON.stringify([timestampMs, key, value])
}
