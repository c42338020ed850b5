import { hasErrorCode, messageOf } from '../../src/base/errors.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import {
  Consumer,
  isRetriableError,
  type ConsumerRecord,
  type OffsetAndMetadata,
  type Properties,
} from '../../src/client/index.ts'
import { textOf } from '../argument-tool.ts'
import { warnUnknownSettings } from '../console/client-settings.ts'
import { toolHost } from '../tool-host.ts'
import { toolPorts } from '../tool-ports.ts'
import { limitOf, printEvent, type VerifiableRun } from './verifiable-tool.ts'

const POLL_MS = 1000
const DEFAULT_CLOSE_TIMEOUT_MS = 30_000

interface PartitionSummary extends TopicPartition {
  count: number
  readonly minOffset: number
  maxOffset: number
}

/** A group member that reports its assignment, the records of each poll and its commits. */
export class VerifiableConsumer {
  readonly #run: VerifiableRun
  readonly #consumer: Consumer

  /** Throws `ConfigError` if a consumer config is invalid. */
  constructor(properties: Properties, run: VerifiableRun) {
    this.#run = run
    this.#consumer = new Consumer(toolHost().clientProperties(properties), toolPorts(run.io.err))
    warnUnknownSettings(this.#consumer.unknownProperties, run.io)
  }

  async run(): Promise<void> {
    const { io, signal, values } = this.#run
    const onSignal = (): void => {
      printEvent(io, 'shutdown_requested')
      this.#consumer.wakeup()
    }

    printEvent(io, 'startup_complete')
    if (signal.aborted) onSignal()
    signal.addEventListener('abort', onSignal)
    try {
      await this.#consume()
    } finally {
      const timeoutMs = Number(values.get('close-timeout') ?? DEFAULT_CLOSE_TIMEOUT_MS)
      await this.#consumer.close({ timeoutMs })
      signal.removeEventListener('abort', onSignal)

      printEvent(io, 'shutdown_complete')
      // Kafka's tool prints this from a shutdown hook, which also runs on a normal exit.
      if (!signal.aborted) printEvent(io, 'shutdown_requested')
    }
  }

  async #consume(): Promise<void> {
    const { io, signal, values } = this.#run
    this.#consumer.subscribe([textOf(values, 'topic') ?? ''], {
      onAssigned: (partitions) => this.#printPartitions('partitions_assigned', partitions),
      onRevoked: (partitions) => this.#printPartitions('partitions_revoked', partitions),
    })

    let remaining = limitOf(this.#run, 'max-messages')
    while (remaining > 0 && !signal.aborted) {
      const records = await this.#poll()
      if (records.length === 0) continue

      const wanted = records.slice(0, remaining)
      remaining -= wanted.length
      if (values.has('verbose')) for (const record of wanted) this.#printRecord(record)

      // As in Kafka, `count` includes the records beyond --max-messages.
      const partitions = summarize(wanted)
      printEvent(io, 'records_consumed', { count: records.length, partitions })
      if (!values.has('enable-autocommit')) await this.#commit(partitions.map(nextOffsetOf))
    }
  }

  async #poll(): Promise<readonly ConsumerRecord[]> {
    try {
      return await this.#consumer.poll(POLL_MS)
    } catch (error) {
      if (!(error instanceof Error && isRetriableError(error))) throw error
      this.#run.io.err(`warning: ${error.message}`)
      return []
    }
  }

  async #commit(offsets: readonly OffsetAndMetadata[]): Promise<void> {
    const { io } = this.#run
    try {
      await this.#consumer.commitSync(offsets)
      printEvent(io, 'offsets_committed', { offsets, success: true })
    } catch (error) {
      if (hasErrorCode(error, 'FENCED_INSTANCE_ID')) throw error
      printEvent(io, 'offsets_committed', { offsets, error: messageOf(error), success: false })
    }
  }

  #printPartitions(name: string, all: readonly TopicPartition[]): void {
    const partitions = all.map(({ topic, partition }) => ({ topic, partition }))
    printEvent(this.#run.io, name, { partitions })
  }

  #printRecord({ key, value, topic, partition, offset }: ConsumerRecord): void {
    const text = { key: key?.toString() ?? null, value: value?.toString() ?? null }
    printEvent(this.#run.io, 'record_data', { ...text, topic, partition, offset })
  }
}

/** The records are those of one topic. */
function summarize(records: readonly ConsumerRecord[]): readonly PartitionSummary[] {
  const summaries = new Map<number, PartitionSummary>()
  for (const { topic, partition, offset } of records) {
    const first = { topic, partition, count: 0, minOffset: offset, maxOffset: offset }
    const summary = summaries.get(partition) ?? first
    summary.count += 1
    summary.maxOffset = offset
    summaries.set(partition, summary)
  }
  return [...summaries.values()]
}

function nextOffsetOf({ topic, partition, maxOffset }: PartitionSummary): OffsetAndMetadata {
  return { topic, partition, offset: maxOffset + 1 }
}
