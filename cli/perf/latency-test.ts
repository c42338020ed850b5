import { isDeepStrictEqual } from 'node:util'
import {
  createClient,
  type Admin,
  type Consumer,
  type ConsumerRecord,
  type Producer,
} from '../../src/client/index.ts'
import { monotonicMs, wallClockMs } from '../../src/real/system-timers.ts'
import { overrideSettings, warnUnknownSettings } from '../console/client-settings.ts'
import { javaDouble } from '../../src/base/java-double.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { ToolError } from '../tool-errors.ts'
import { toolPorts } from '../tool-ports.ts'
import { LatencyHistogram } from './latency-histogram.ts'
import type { LatencyPlan } from './latency-options.ts'
import { randomLetter } from './payloads.ts'
import type { PerfTest } from './perf-test.ts'

const POLL_TIMEOUT_MS = 60_000
const RECORDS_PER_PROGRESS_LINE = 1000

type RecordContent = Pick<ConsumerRecord, 'key' | 'value' | 'headers'>

/** Sends one record at a time, and measures the time until the consumer returns it. */
export class LatencyTest implements PerfTest {
  readonly #plan: LatencyPlan
  readonly #io: ToolIo
  readonly #admin: Admin
  readonly #producer: Producer
  readonly #consumer: Consumer
  readonly #latencies = new LatencyHistogram()
  #count = 0
  #totalMs = 0

  /** Throws `ConfigError` if a client config is invalid. */
  constructor(plan: LatencyPlan, io: ToolIo) {
    this.#plan = plan
    this.#io = io
    const fixed = {
      acks: plan.acks,
      'linger.ms': '0',
      'group.id': `test-group-${wallClockMs()}`,
      'enable.auto.commit': 'false',
      'auto.offset.reset': 'latest',
      'fetch.max.wait.ms': '0',
    }
    const client = createClient({
      bootstrapServers: plan.bootstrapServers,
      properties: overrideSettings(plan.properties, fixed, io),
      ports: toolPorts(io.err),
    })
    this.#consumer = client.consumer()
    this.#producer = client.producer()
    this.#admin = client.admin()
    warnUnknownSettings(this.#producer.unknownProperties, io)
  }

  async run(signal: AbortSignal): Promise<void> {
    const { topic, recordCount } = this.#plan
    await this.#createTopicIfMissing()
    await this.#seekToEnd()
    while (this.#count < recordCount) {
      const sent = this.#newRecord()
      const startMs = monotonicMs()
      await this.#producer.send({ topic, ...sent })
      const received = await this.#consumer.poll(POLL_TIMEOUT_MS)
      const latencyMs = monotonicMs() - startMs
      if (signal.aborted) return
      checkReceived(sent, received)
      if (this.#count % RECORDS_PER_PROGRESS_LINE === 0) {
        this.#io.out(`${this.#count}\t${javaDouble(Number(latencyMs.toFixed(6)))}`)
      }
      this.#count += 1
      this.#totalMs += latencyMs
      this.#latencies.add(latencyMs)
    }
    await this.#consumer.commitSync()
  }

  report(): number {
    if (this.#count === 0) return 0
    const percentiles = [0.5, 0.99, 0.999].map(
      (fraction) => `${fraction * 100}th = ${this.#latencies.percentile(fraction)}`,
    )
    this.#io.out(`Avg latency: ${(this.#totalMs / this.#count).toFixed(4)} ms`)
    this.#io.out(`Percentiles: ${percentiles.join(', ')}`)
    return 0
  }

  async close(timeoutMs: number): Promise<void> {
    await Promise.all([
      this.#producer.close({ timeoutMs }),
      this.#consumer.close({ timeoutMs }),
      this.#admin.close(),
    ])
  }

  async #createTopicIfMissing(): Promise<void> {
    const { topic } = this.#plan
    const topics = await this.#admin.listTopics({ includeInternal: true })
    if (topics.some(({ name }) => name === topic)) return
    this.#io.out(
      `Topic "${topic}" does not exist. Will create topic with 1 partition(s) and replication factor = 1`,
    )
    try {
      await this.#admin.createTopics([{ name: topic, partitions: 1, replicationFactor: 1 }])
    } catch (error) {
      this.#io.out(`Creation of topic ${topic} failed`)
      throw error
    }
  }

  async #seekToEnd(): Promise<void> {
    const { topic } = this.#plan
    const metadata = await this.#consumer.partitionsFor(topic)
    const partitions = metadata.partitions.map(({ partition }) => ({ topic, partition }))
    this.#consumer.assign(partitions)
    this.#consumer.seekToEnd(partitions)
    for (const partition of partitions) await this.#consumer.position(partition)
  }

  /** As in Kafka, a key of size 0 is empty rather than null, so it selects a fixed partition. */
  #newRecord(): RecordContent {
    const { keyBytes, valueBytes, headerCount, headerKeyBytes, headerValueBytes } = this.#plan
    const letters = (bytes: number): Buffer => Buffer.alloc(bytes, randomLetter())
    const headers = Array.from({ length: headerCount }, () => ({
      key: letters(headerKeyBytes).toString(),
      value: headerValueBytes < 0 ? null : letters(headerValueBytes),
    }))
    return { key: letters(keyBytes), value: letters(valueBytes), headers }
  }
}

/** Throws `ToolError` unless the poll returned exactly the record that was sent. */
export function checkReceived(sent: RecordContent, received: readonly RecordContent[]): void {
  const [record] = received
  if (record === undefined) {
    throw new ToolError(`poll() timed out before finding a result (timeout:[${POLL_TIMEOUT_MS}ms])`)
  }
  for (const field of ['value', 'key', 'headers'] as const) {
    if (isDeepStrictEqual(record[field], sent[field])) continue
    throw new ToolError(
      `The message ${field} read [${fieldText(record, field)}] did not match the message ${field} sent [${fieldText(sent, field)}]`,
    )
  }
  if (received.length > 1) {
    throw new ToolError(
      `Only one result was expected during this test. We found [${received.length}]`,
    )
  }
}

function fieldText(record: RecordContent, field: keyof RecordContent): string {
  if (field !== 'headers') return String(record[field])
  return record.headers.map(({ key, value }) => `${key}:${String(value)}`).join(', ')
}
