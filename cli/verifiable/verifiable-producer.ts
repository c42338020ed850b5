import { ConnectionError, KafketteError } from '../../src/base/errors.ts'
import { exceptionClassOf } from '../../src/client/exception-classes.ts'
import { Producer, type Properties, type RecordMetadata } from '../../src/client/index.ts'
import { monotonicMs, nextTurn, wallClockMs } from '../../src/real/system-timers.ts'
import { poll } from '../../src/real/until.ts'
import { textOf } from '../argument-tool.ts'
import { warnUnknownSettings } from '../console/client-settings.ts'
import { INTERRUPTED_CLOSE_MS } from '../shutdown.ts'
import { toolHost } from '../tool-host.ts'
import { toolPorts } from '../tool-ports.ts'
import { limitOf, printEvent, type VerifiableRun } from './verifiable-tool.ts'

/** The send loop shares its thread with the producer's I/O. */
const RECORDS_PER_TURN = 256
const WAIT = { timeoutMs: Infinity, everyMs: 5 }

interface NumberedRecord {
  readonly key: string | null
  readonly value: string
}

/** Sends increasing numbers, and reports each of them as acknowledged or failed. */
export class VerifiableProducer {
  readonly #run: VerifiableRun
  readonly #topic: string
  readonly #producer: Producer
  readonly #startMs = monotonicMs()
  /** Null for the current time. */
  #createTimeMs: number | null
  #sent = 0
  #acked = 0
  #failed = 0

  /** Throws `ConfigError` if a producer config is invalid. */
  constructor(properties: Properties, run: VerifiableRun) {
    const createTimeMs = Number(run.values.get('message-create-time') ?? -1)
    this.#run = run
    this.#topic = textOf(run.values, 'topic') ?? ''
    this.#createTimeMs = createTimeMs === -1 ? null : createTimeMs
    this.#producer = new Producer(toolHost().clientProperties(properties), toolPorts(run.io.err))
    warnUnknownSettings(this.#producer.unknownProperties, run.io)
  }

  async run(): Promise<void> {
    const { io, signal, values } = this.#run
    const isComplete = (): boolean => this.#acked + this.#failed === this.#sent

    printEvent(io, 'startup_complete')
    try {
      await this.#sendAll()
      await Promise.race([this.#producer.flush(), poll(WAIT, () => signal.aborted || isComplete())])
    } finally {
      await this.#producer.close({ timeoutMs: INTERRUPTED_CLOSE_MS })
    }

    // The records that the close has failed are reported asynchronously.
    await poll({ timeoutMs: INTERRUPTED_CLOSE_MS }, isComplete)
    printEvent(io, 'shutdown_complete')
    printEvent(io, 'tool_data', {
      sent: this.#sent,
      acked: this.#acked,
      target_throughput: Number(values.get('throughput') ?? -1),
      avg_throughput: (1000 * this.#acked) / (monotonicMs() - this.#startMs),
    })
  }

  async #sendAll(): Promise<void> {
    const { signal } = this.#run
    const count = limitOf(this.#run, 'max-messages')
    const perSecond = limitOf(this.#run, 'throughput')
    const isReady = (): boolean =>
      !this.#producer.isBlocked &&
      (perSecond === Infinity || this.#sent <= ((monotonicMs() - this.#startMs) * perSecond) / 1000)

    while (this.#sent < count && !signal.aborted) {
      if (isReady()) this.#send(this.#nextRecord())
      else await poll(WAIT, () => signal.aborted || isReady())
      if (this.#sent % RECORDS_PER_TURN === 0) await nextTurn()
    }
  }

  #nextRecord(): NumberedRecord {
    const { values } = this.#run
    const index = this.#sent
    const keyCount = Number(values.get('repeating-keys'))
    const prefix = textOf(values, 'value-prefix')
    return {
      key: values.has('repeating-keys') ? String(keyCount > 0 ? index % keyCount : index) : null,
      value: prefix === null ? String(index) : `${Number(prefix)}.${index}`,
    }
  }

  #send(record: NumberedRecord): void {
    const timestampMs = this.#createTimeMs ?? wallClockMs()
    // As in Kafka, each record adds the whole time since the start.
    if (this.#createTimeMs !== null) this.#createTimeMs += Math.floor(monotonicMs() - this.#startMs)

    this.#sent += 1
    this.#producer.produce({ topic: this.#topic, ...record, timestampMs }, (error, metadata) => {
      if (metadata !== null) this.#onSuccess(record, metadata)
      else this.#onFailure(record, error)
    })
  }

  #onSuccess(record: NumberedRecord, { topic, partition, offset }: RecordMetadata): void {
    this.#acked += 1
    printEvent(this.#run.io, 'producer_send_success', { ...record, partition, offset, topic })
  }

  #onFailure(record: NumberedRecord, error: Error | null): void {
    this.#failed += 1
    printEvent(this.#run.io, 'producer_send_error', {
      topic: this.#topic,
      ...record,
      exception: `class ${sendExceptionOf(error)}`,
      message: error?.message ?? null,
    })
  }
}

/** The class of the exception that Java's producer passes to its callback. */
function sendExceptionOf(error: Error | null): string {
  if (!(error instanceof KafketteError)) return 'org.apache.kafka.common.KafkaException'
  if (error instanceof ConnectionError) return exceptionClassOf('NETWORK_EXCEPTION')
  return exceptionClassOf(error.code)
}
