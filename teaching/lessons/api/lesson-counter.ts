import { textOf } from '../../../dashboard/frames/client-records.ts'
import type { NodeView } from '../../ledger/log-reader.ts'
import { RecordCounter, type CountedRecord, type Processor } from '../../ledger/record-counter.ts'
import type { Frame } from '../../../dashboard/model/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { ConsumerRecord, ProducerRecord, RecordMetadata } from '../../../src/client/index.ts'
import { RecordIdentities } from './record-identities.ts'

const RECORD_LIMIT = 5000
/** How long a broker gets to append a record that it has read from the network. */
const APPEND_MS = 100

interface CountedCluster {
  /** In the time base of the frames. */
  nowMs(): number
  /** The nodes that are running or paused. */
  views(): readonly NodeView[]
}

/** A member of a group, with the records that it has polled and will still process. */
export interface Holder {
  readonly group: string
  readonly records: Map<ConsumerRecord, CountedRecord>
}

/** An acknowledged record that has not been seen in a log yet. */
interface Transit {
  readonly record: CountedRecord
  readonly mayArrive: () => boolean
  dueMs: number
}

/** Counts the records of a lesson's clients, both in the simulator and on a live cluster. */
export class LessonCounter extends RecordCounter {
  readonly holders: Set<Holder> = new Set()
  readonly #cluster: CountedCluster
  readonly #identities = new RecordIdentities(this.ledger)
  /** The groups whose repeats and skips may be deliberate. */
  readonly #exempt = new Set<string>()
  /** The committed offsets of each group as JSON, when they were last inspected. */
  readonly #offsets = new Map<string, string>()
  #transits: Transit[] = []

  constructor(cluster: CountedCluster) {
    super(
      {
        identify: (...copy) => this.#identities.identifyCopy(...copy),
        heldBy: (group) =>
          [...this.holders].flatMap((each) =>
            each.group === group ? [...each.records.values()] : [],
          ),
      },
      { recordLimit: RECORD_LIMIT },
    )
    this.#cluster = cluster
  }

  /** Catches up with these nodes. */
  update(views: readonly NodeView[] = this.#cluster.views()): void {
    for (const view of views) {
      this.logs.inspect(view)
      if (this.#offsets.size > 0) this.#forgetResetGroups(view)
    }

    const nowMs = this.#cluster.nowMs()
    if (this.#transits.length > 0) {
      this.#transits = this.#transits.filter((each) => !this.#tryEndTransit(each, views, nowMs))
    }
    this.incidents.settle(nowMs)
  }

  /** Adds the incidents, which stay until the next action so that the student can study them. */
  amend(frame: Frame): Frame {
    return { ...frame, incidents: this.incidents.statesFor(frame, Infinity) }
  }

  /** Returns the function to call on success. `mayArrive` is needed for acks=0. */
  send(
    client: string,
    sent: ProducerRecord,
    timestampMs: number,
  ): (metadata: RecordMetadata, mayArrive: () => boolean) => void {
    const send = this.#identities.add(client, sent, timestampMs)
    const text = textOf(sent)
    this.logs.follow(sent.topic)

    return (metadata, mayArrive) => {
      if (send === null) return
      for (const view of this.#cluster.views()) this.logs.inspect(view)

      const record = { ...metadata, ...text, id: this.#identities.acknowledge(send, metadata) }
      if (this.ledger.copiesOf(record.id) > 0) this.endTransit(record)
      else this.#transits.push({ record, mayArrive, dueMs: Infinity })
    }
  }

  /** See `LessonEnvironment.followConnector`. */
  followConnector(connector: string, topic: string): void {
    const followed = this.#identities.connectors.get(topic) ?? connector
    if (followed !== connector) {
      throw new ConfigError(`The lesson already follows connector ${followed} in topic ${topic}`)
    }

    this.#identities.connectors.set(topic, connector)
    this.logs.follow(topic)
  }

  /** Notes the records of a poll, which the member has yet to process. */
  hold(holder: Holder, polled: readonly ConsumerRecord[]): void {
    if (!this.#offsets.has(holder.group)) this.#offsets.set(holder.group, '')
    this.holders.add(holder)
    this.update()

    for (const record of polled) {
      const { topic, partition, offset } = record
      const id = this.#identities.identifyPolled(record)
      if (id === null) continue

      const counted = { topic, partition, offset, id, ...textOf(record) }
      holder.records.set(record, counted)
      this.logs.startGroup(holder.group, counted)
    }
  }

  /** Stops checking the group, until its offsets are reset or it is deleted. */
  exempt(group: string): void {
    this.#exempt.add(group)
  }

  override process(processor: Processor, record: CountedRecord): void {
    if (!this.#exempt.has(processor.group)) super.process(processor, record)
  }

  /** A missing record is lost only if it cannot arrive, and a leader's log proves its absence. */
  #tryEndTransit(transit: Transit, views: readonly NodeView[], nowMs: number): boolean {
    const { record } = transit
    if (this.ledger.copiesOf(record.id) === 0) {
      if (transit.dueMs === Infinity && !transit.mayArrive()) transit.dueMs = nowMs + APPEND_MS
      if (nowMs < transit.dueMs) return false

      const key = topicPartitionKey(record.topic, record.partition)
      if (!views.some((view) => view.partition(key)?.isLeader === true)) return false
    }

    this.endTransit(record)
    return true
  }

  /** If a group without members changes its offsets or disappears, an admin client has reset it. */
  #forgetResetGroups(view: NodeView): void {
    // A lesson's offsets topic has one partition, whose shard therefore has every group.
    const shard = [...view.groupShards()].find(({ isActive }) => isActive)
    if (shard === undefined) return

    const groups = [...shard.groups()]
    for (const [name, before] of this.#offsets) {
      const group = groups.find(({ groupId }) => groupId === name)
      const offsets = JSON.stringify(group === undefined ? null : [...group.offsets])
      this.#offsets.set(name, offsets)
      if (offsets === before || (group?.members.length ?? 0) > 0) continue

      // A member that assigns its own partitions commits without joining.
      if ([...this.holders].some((each) => each.group === name)) this.#exempt.add(name)
      else this.#exempt.delete(name)
      this.forgetGroup(name)
    }
  }
}
