import { oncePerLoss, tolerateLoss } from '../../src/base/data-loss.ts'
import { ConnectionError, messageOf, TimeoutError } from '../../src/base/errors.ts'
import {
  createClient,
  isRetriableError,
  type Consumer,
  type ConsumerRecord,
} from '../../src/client/index.ts'
import { toolHost } from '../tool-host.ts'
import { toolPorts } from '../tool-ports.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { INTERRUPTED_CLOSE_MS } from '../shutdown.ts'
import { warnUnknownSettings } from './client-settings.ts'
import type { ConsumerPlan } from './consumer-options.ts'
import { FormatterUnavailableError, type AsyncFormatter } from './message-formatter.ts'

const POLL_MS = 1000
const INTERRUPTED = 130
const FAILED = 1

/** Prints records until `--max-messages`, `--timeout-ms` or a signal. Returns the exit code. */
export async function runConsumer(plan: ConsumerPlan, io: ToolIo): Promise<number> {
  const requests = new AbortController()
  const formatter = await openFormatter(plan, io, requests.signal)
  const host = toolHost()
  const client = createClient({
    bootstrapServers: plan.bootstrapServers,
    ports: toolPorts(io.err),
  })
  const consumer = client.consumer(host.clientProperties(plan.properties, plan.bootstrapServers))
  warnUnknownSettings(consumer.unknownProperties, io)
  const reader = new RecordReader(consumer, plan, io)
  const stop = host.listenForShutdown()
  void stop.requested.then(() => {
    reader.stop()
    requests.abort()
  })
  let code = 0
  try {
    reader.begin()
    await reader.printAll(formatter)
  } catch (error) {
    io.err(`Unknown error when running consumer: ${messageOf(error)}`)
    code = FAILED
  }
  reader.rewindUnprinted()
  if (stop.signal.aborted) await consumer.close({ timeoutMs: INTERRUPTED_CLOSE_MS })
  await client.close()
  io.err(`Processed a total of ${reader.count} messages`)
  if (plan.printsShutdown) io.out('shutdown_complete')
  stop.release()
  return stop.signal.aborted ? INTERRUPTED : code
}

async function openFormatter(
  { formatter }: ConsumerPlan,
  io: ToolIo,
  signal: AbortSignal,
): Promise<AsyncFormatter> {
  if (typeof formatter === 'function') return formatter
  const { schemaFormatter } = await import('./schema-formatter.ts')
  return schemaFormatter(formatter, { warn: (message) => io.err(`warning: ${message}`), signal })
}

class RecordReader {
  /** Records processed, including those that failed to format. */
  count = 0
  readonly #consumer: Consumer
  readonly #plan: ConsumerPlan
  readonly #io: ToolIo
  readonly #stdout = toolHost().stdout
  #waiting: ConsumerRecord[] = []
  #isStopped = false

  constructor(consumer: Consumer, plan: ConsumerPlan, io: ToolIo) {
    this.#consumer = consumer
    this.#plan = plan
    this.#io = io
    this.#stdout.on('error', () => {
      if (!this.#isStopped) io.err('Unable to write to standard out, closing consumer.')
      this.stop()
    })
  }

  begin(): void {
    const { from } = this.#plan
    if (from.kind === 'topic') this.#consumer.subscribe([from.topic])
    else if (from.kind === 'include') this.#consumer.subscribe(from.pattern)
    else {
      const { topic, partition, startAt } = from
      this.#consumer.assign([{ topic, partition }])
      if (startAt === 'earliest') this.#consumer.seekToBeginning([{ topic, partition }])
      else if (startAt === 'latest') this.#consumer.seekToEnd([{ topic, partition }])
      else this.#consumer.seek({ topic, partition }, startAt)
      void this.#warnIfMissing(topic, partition)
    }
  }

  /** The consumer keeps waiting, as Kafka's does, because the partition can still be added. */
  async #warnIfMissing(topic: string, partition: number): Promise<void> {
    // Polling reports an unknown topic or an unreachable broker.
    const metadata = await this.#consumer.partitionsFor(topic).catch(() => null)
    const count = metadata?.partitions.length
    if (count === undefined || partition < count) return
    this.#io.err(
      `warning: partition ${topic}-${partition} does not exist (the topic has ${count}), waiting for it`,
    )
  }

  stop(): void {
    this.#isStopped = true
    this.#consumer.wakeup()
  }

  /** Seeks back so that fetched but unprinted records are not committed. */
  rewindUnprinted(): void {
    const seen = new Set<string>()
    for (const { topic, partition, offset } of this.#waiting) {
      const key = `${topic}-${partition}`
      if (seen.has(key)) continue
      seen.add(key)
      this.#consumer.seek({ topic, partition }, offset)
    }
    this.#waiting = []
  }

  /** Rethrows formatter errors unless `--skip-message-on-error` is set. */
  async printAll(formatter: AsyncFormatter): Promise<void> {
    const { maxMessages, skipsErrors } = this.#plan
    const warn = oncePerLoss((loss) => this.#io.err(`warning: in message ${this.count}, ${loss}`))
    while (this.count < maxMessages) {
      const record = await this.#next()
      if (record === null) return
      this.count += 1
      let bytes: Buffer
      try {
        bytes = await tolerateLoss(() => formatter(record), warn)
      } catch (error) {
        if (error instanceof FormatterUnavailableError) {
          // The record's offset is not committed, so the next run reads the record again.
          this.#waiting.unshift(record)
          this.count -= 1
          if (this.#isStopped) return
          throw error
        }
        if (!skipsErrors) throw error
        this.#io.err(`Error processing message, skipping this message: ${messageOf(error)}`)
        continue
      }
      if (bytes.length > 0 && !this.#stdout.write(bytes)) await drained(this.#stdout)
    }
  }

  /** Returns null after a signal, a timeout or a fatal error. */
  async #next(): Promise<ConsumerRecord | null> {
    const startedMs = performance.now()
    while (this.#waiting.length === 0 && !this.#isStopped) {
      const leftMs = startedMs + this.#plan.timeoutMs - performance.now()
      if (leftMs <= 0) {
        this.#io.err(
          'Error processing message, terminating consumer process: ' +
            'org.apache.kafka.common.errors.TimeoutException',
        )
        return null
      }
      if (!(await this.#poll(Math.min(POLL_MS, leftMs)))) return null
    }
    return this.#isStopped ? null : (this.#waiting.shift() ?? null)
  }

  /** Returns false after an error that is not retriable. */
  async #poll(maxWaitMs: number): Promise<boolean> {
    try {
      this.#waiting = [...(await this.#consumer.poll(maxWaitMs))]
      return true
    } catch (error) {
      const isRetriable =
        error instanceof ConnectionError ||
        error instanceof TimeoutError ||
        (error instanceof Error && isRetriableError(error))
      const what = isRetriable
        ? 'warning'
        : 'Error processing message, terminating consumer process'
      this.#io.err(`${what}: ${messageOf(error)}`)
      return isRetriable
    }
  }
}

/** Also resolves if the pipe is closed. */
function drained(stdout: NodeJS.WritableStream): Promise<void> {
  return new Promise((resolve) => {
    stdout.once('drain', resolve)
    stdout.once('error', () => resolve())
  })
}
