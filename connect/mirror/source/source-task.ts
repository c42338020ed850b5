import { ConnectError } from '../../api/errors.ts'
import type {
  Properties,
  SourceMap,
  SourceRecord,
  SourceTask,
  SourceTaskContext,
  StoredAt,
} from '../../api/plugin-types.ts'
import { metricsOf, type Metric } from '../../api/metric.ts'
import { settlesWithin } from '../../runtime/waiting.ts'
import { present } from '../../../src/base/assert.ts'
import { hasErrorCode, messageOf } from '../../../src/base/errors.ts'
import { topicPartitionKey, type TopicPartition } from '../../../src/base/topic-partition.ts'
import type { Consumer, ConsumerRecord } from '../../../src/client/index.ts'
import { offsetSyncsLocation, policyOf } from '../flow.ts'
import { encodeOffsetSync } from '../records.ts'
import { SessionUser, type MirrorSession } from '../session.ts'
import { sourceSettings, type MirrorSourceValues } from '../settings.ts'
import { MirroredPartition } from './mirrored-partition.ts'
import { OffsetSyncWriter } from './offset-sync-writer.ts'

const POLL_ERROR_BACKOFF_MS = 500
const POSITION_REFRESH_MS = 100
/** Syncs are only hints, so a source that is down must not delay a rebalance for long. */
const FINAL_SYNC_MS = 500

interface Started {
  readonly session: MirrorSession
  readonly context: SourceTaskContext
  readonly consumer: Consumer
  readonly pollTimeoutMs: number
  readonly syncs: OffsetSyncWriter | null
}

/** Copies its partitions from the source cluster. The worker's producer writes the records. */
export class MirrorSourceTask extends SessionUser implements SourceTask {
  readonly #byKey = new Map<string, MirroredPartition>()
  readonly #bySourcePartition = new Map<SourceMap, MirroredPartition>()
  #started: Started | null = null
  #refreshedAtMs = 0
  #acknowledgedAtMs = -1

  start(properties: Properties, context: SourceTaskContext): void {
    const values = sourceSettings.read(properties)
    const session = this.openSession(properties, values, context)
    const { source } = session
    const consumer = source.consumer('replication-consumer')
    const syncs = values['emit.offset-syncs.enabled'] ? openSyncWriter(session, values) : null
    const policy = policyOf(values)
    const assigned = (properties['task.assigned.partitions'] ?? '').split(',').map(parsePartition)
    const recreated = new Set(properties['task.recreated.topics']?.split(','))
    consumer.assign(assigned)
    for (const each of assigned) {
      const partition = new MirroredPartition(
        each,
        source.alias,
        policy.remoteTopic(source.alias, each.topic),
      )
      partition.syncState = syncs?.track(each) ?? null
      this.#byKey.set(topicPartitionKey(each.topic, each.partition), partition)
      this.#bySourcePartition.set(partition.sourcePartition, partition)
      resume(
        consumer,
        partition,
        context.offset(partition.sourcePartition),
        recreated.has(each.topic),
      )
    }
    context.signal.addEventListener('abort', () => consumer.wakeup())
    this.#started = {
      session,
      context,
      consumer,
      syncs,
      pollTimeoutMs: values['consumer.poll.timeout.ms'],
    }
  }

  async poll(): Promise<readonly SourceRecord[] | null> {
    const started = present(this.#started, 'the started task')
    const { session, consumer, pollTimeoutMs } = started
    let records: readonly ConsumerRecord[]
    try {
      records = await consumer.poll(pollTimeoutMs)
    } catch (error) {
      return await onPollError(started, error)
    }
    const nowMs = session.clock.wallMs()
    const isRefreshDue = records.length === 0 || nowMs - this.#refreshedAtMs >= POSITION_REFRESH_MS
    const converted: SourceRecord[] = []
    const rewound = new Set<MirroredPartition>()
    let partition: MirroredPartition | undefined
    for (const record of records) {
      if (partition?.partition !== record.partition || partition.topic !== record.topic) {
        partition = present(
          this.#byKey.get(topicPartitionKey(record.topic, record.partition)),
          'an assigned partition',
        )
        if (rewindIfRecreated(started, partition)) rewound.add(partition)
      }
      if (rewound.size === 0 || !rewound.has(partition))
        converted.push(partition.convert(record, nowMs))
    }
    if (isRefreshDue) {
      for (const each of this.#byKey.values()) {
        rewindIfRecreated(started, each)
        // A position also moves past transaction markers and deleted records.
        each.position = consumer.knownPosition(each) ?? -1
      }
      this.#refreshedAtMs = nowMs
    }
    return converted.length === 0 ? null : converted
  }

  commitRecord(record: SourceRecord, stored: StoredAt | null): void {
    const partition = this.#bySourcePartition.get(record.sourcePartition)
    if (this.#started === null || partition === undefined) return
    if (stored === null) return partition.dropped()
    const { session, syncs } = this.#started
    const offset = record.sourceOffset['offset'] as number
    partition.acknowledged(offset, record.timestampMs, this.#acknowledgementTime(session))
    if (partition.syncState === null || stored.offset < 0) return
    // A checkpoint names the remote partition, so an offset in any other one would skip records.
    if (stored.topic === partition.remoteTopic && stored.partition === partition.partition) {
      syncs?.replicated(partition.syncState, offset, stored.offset)
    }
  }

  commit(): void {
    this.#started?.syncs?.flush()
  }

  metrics(): readonly Metric[] {
    if (this.#started === null) return []
    const { session, consumer } = this.#started
    const flow = { source: session.source.alias, target: session.target.alias }
    const nowMs = session.clock.wallMs()
    return [...this.#byKey.values()].flatMap((each) =>
      metricsOf(
        'MirrorSourceConnector',
        { ...flow, topic: each.remoteTopic, partition: String(each.partition) },
        each.metrics(consumer.currentLag(each), nowMs),
      ),
    )
  }

  override async stop(): Promise<void> {
    const { session, syncs } = this.#started ?? {}
    this.#started = null
    if (session && syncs) await settlesWithin(session.clock, FINAL_SYNC_MS, syncs.whenIdle())
    await super.stop()
  }

  /** The records of one response are acknowledged together, so they share a reading of the clock. */
  #acknowledgementTime({ clock }: MirrorSession): number {
    if (this.#acknowledgedAtMs < 0) {
      this.#acknowledgedAtMs = clock.wallMs()
      clock.after(0, 'mirror.acknowledged', () => (this.#acknowledgedAtMs = -1))
    }
    return this.#acknowledgedAtMs
  }
}

/** `stored` has the offset of the last copied record. Without it, `auto.offset.reset` applies. */
function resume(
  consumer: Consumer,
  partition: MirroredPartition,
  stored: SourceMap | null,
  isRecreated: boolean,
): void {
  const offset = Number(stored?.['offset'] ?? -1)
  const topicId = stored?.['topicId']
  if (typeof topicId === 'string') partition.topicId = topicId
  partition.isRecreated = isRecreated || partition.topicId !== null
  if (isRecreated && partition.topicId === null) return consumer.seekToBeginning([partition])
  if (offset < 0) return
  partition.position = offset + 1
  consumer.seek(partition, partition.position)
}

/** Returns true if the position belonged to a deleted topic, and would have skipped records. */
function rewindIfRecreated({ session, consumer }: Started, partition: MirroredPartition): boolean {
  const before = partition.topicId
  partition.topicId = consumer.knownTopicId(partition.topic) ?? before
  if (before === null || before === partition.topicId) return false
  session.warn(
    `Topic "${partition.topic}" was recreated on ${session.source.name}, so it is mirrored from its beginning`,
  )
  partition.isRecreated = true
  partition.position = -1
  consumer.seekToBeginning([partition])
  return true
}

/** As in Kafka, the task keeps polling: a missing ACL or topic can be fixed while it runs. */
async function onPollError({ session, context }: Started, error: unknown): Promise<null> {
  const text = `Cannot read from ${session.source.name}: ${messageOf(error)}`
  // With auto.offset.reset=none, the user wants to decide where to continue.
  if (hasErrorCode(error, 'OFFSET_OUT_OF_RANGE', 'NO_OFFSET'))
    throw new ConnectError(text, { cause: error })
  session.warn(text)
  await context.sleep(POLL_ERROR_BACKOFF_MS)
  return null
}

function parsePartition(text: string): TopicPartition {
  const [, topic, partition] = /^(.+)-(\d+)$/.exec(text.trim()) ?? []
  if (topic !== undefined) return { topic, partition: Number(partition) }
  throw new ConnectError(`task.assigned.partitions has "${text}", expected TOPIC-PARTITION`)
}

function openSyncWriter(session: MirrorSession, values: MirrorSourceValues): OffsetSyncWriter {
  const { side, topic } = offsetSyncsLocation(values)
  const cluster = session[side]
  const producer = cluster.producer(`offset-syncs-${side}-producer`)
  return new OffsetSyncWriter(values['offset.lag.max'], (sync, done) => {
    if (session.signal.aborted) return
    producer.produce({ topic, partition: 0, ...encodeOffsetSync(sync) }, (error) => {
      if (error !== null)
        session.warn(`Cannot write to topic "${topic}" on ${cluster.name}: ${error.message}`)
      done()
    })
  })
}
