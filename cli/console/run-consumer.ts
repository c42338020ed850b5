import { oncePerLoss, tolerateLoss } from '../../src/base/data-loss.ts'
import { ConnectionError, messageOf, TimeoutError } from '../../src/base/errors.ts'
import {
  createClient,
  isRetriableError,
  type Client,
  type ConsumerRecord,
  type Properties,
} from '../../src/client/index.ts'
import { toolHost } from '../tool-host.ts'
import { toolPorts } from '../tool-ports.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { INTERRUPTED_CLOSE_MS } from '../shutdown.ts'
import { warnUnknownSettings } from './client-settings.ts'
import type { ConsolePlan } from './consumer-options.ts'
import { FormatterUnavailableError, type AsyncFormatter } from './message-formatter.ts'
import type { RecordSource } from './record-sources.ts'

const POLL_MS = 1000
const INTERRUPTED = 130
const FAILED = 1

/** Prints records until `--max-messages`, `--timeout-ms` or a signal. Returns the exit code. */
export async function runConsumer<Plan extends ConsolePlan, Item extends ConsumerRecord>(
  plan: Plan,
  open: (client: Client, properties: Properties, plan: Plan, io: ToolIo) => RecordSource<Item>,
  io: ToolIo,
): Promise<number> {
  const requests = new AbortController()
  const formatter = await openFormatter(plan, io, requests.signal)
  const host = toolHost()
  const client = createClient({
    bootstrapServers: plan.bootstrapServers,
    ports: toolPorts(io.err),
  })
  const properties = host.clientProperties(plan.properties, plan.bootstrapServers)
  const consumer = open(client, properties, plan, io)
  warnUnknownSettings(consumer.unknownProperties, io)
  const reader = new RecordReader(consumer, plan, io)
  const stop = host.listenForShutdown()
  void stop.requested.then(() => {
    reader.stop()
    requests.abort()
  })
  let code = 0
  try {
    consumer.subscribe()
    await reader.printAll(formatter)
  } catch (error) {
    io.err(`Unknown error when running consumer: ${messageOf(error)}`)
    code = FAILED
  }
  await consumer.close(reader.unprinted, stop.signal.aborted ? INTERRUPTED_CLOSE_MS : undefined)
  await client.close()
  io.err(`Processed a total of ${reader.count} messages`)
  if (plan.printsShutdown) io.out('shutdown_complete')
  stop.release()
  return stop.signal.aborted ? INTERRUPTED : code
}

async function openFormatter(
  { formatter }: ConsolePlan,
  io: ToolIo,
  signal: AbortSignal,
): Promise<AsyncFormatter> {
  if (typeof formatter === 'function') return formatter
  const { schemaFormatter } = await import('./schema-formatter.ts')
  return schemaFormatter(formatter, { warn: (message) => io.err(`warning: ${message}`), signal })
}

class RecordReader<Item extends ConsumerRecord> {
  /** Records processed, including those that failed to format. */
  count = 0
  readonly #consumer: RecordSource<Item>
  readonly #plan: ConsolePlan
  readonly #io: ToolIo
  readonly #stdout = toolHost().stdout
  #waiting: Item[] = []
  #isStopped = false

  constructor(consumer: RecordSource<Item>, plan: ConsolePlan, io: ToolIo) {
    this.#consumer = consumer
    this.#plan = plan
    this.#io = io
    this.#stdout.on('error', () => {
      if (!this.#isStopped) io.err('Unable to write to standard out, closing consumer.')
      this.stop()
    })
  }

  stop(): void {
    this.#isStopped = true
    this.#consumer.wakeup?.()
  }

  /** The records that were fetched but not printed. */
  get unprinted(): readonly Item[] {
    return this.#waiting
  }

  /** Rethrows formatter errors unless the plan skips or rejects such records. */
  async printAll(formatter: AsyncFormatter): Promise<void> {
    const { maxMessages, onError } = this.#plan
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
        if (onError === 'failing') throw error
        this.#io.err(`Error processing message, ${onError} this message: ${messageOf(error)}`)
        this.#consumer.acknowledge?.(record, false)
        continue
      }
      if (bytes.length > 0 && !this.#stdout.write(bytes)) await drained(this.#stdout)
      this.#consumer.acknowledge?.(record, true)
    }
  }

  /** Returns null after a signal, a timeout or a fatal error. */
  async #next(): Promise<Item | null> {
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
