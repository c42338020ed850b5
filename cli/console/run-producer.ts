import { oncePerLoss, tolerateLoss } from '../../src/base/data-loss.ts'
import { messageOf } from '../../src/base/errors.ts'
import { createClient, type Producer, type ProducerRecord } from '../../src/client/index.ts'
import { toolHost } from '../tool-host.ts'
import { toolPorts } from '../tool-ports.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { INTERRUPTED_CLOSE_MS } from '../shutdown.ts'
import { warnUnknownSettings } from './client-settings.ts'
import { linesOf, recordOfLine, type ReadLine } from './line-reader.ts'
import type { ProducerPlan } from './producer-options.ts'

/** Limits on unacknowledged records. Reading pauses at either one, which bounds memory use. */
const MAX_IN_FLIGHT_RECORDS = 10_000
const MAX_IN_FLIGHT_CHARACTERS = 8 * 1024 * 1024
const INTERRUPTED = 130

/** Sends each input line and returns the exit code. On a signal, lines already read are sent. */
export async function runProducer(plan: ProducerPlan, io: ToolIo): Promise<number> {
  const host = toolHost()
  const client = createClient({
    bootstrapServers: plan.bootstrapServers,
    ports: toolPorts(io.err),
  })
  const stop = host.listenForShutdown()
  try {
    const producer = client.producer(host.clientProperties(plan.properties, plan.bootstrapServers))
    warnUnknownSettings(producer.unknownProperties, io)
    const isInterrupted = await Promise.race([
      stop.requested.then(() => true),
      openReader(plan, io, stop.signal)
        .then((read) => sendLines(producer, read, plan, io))
        .then(() => false),
    ])
    if (!isInterrupted) return 0
    host.stdin.destroy()
    await producer.close({ timeoutMs: INTERRUPTED_CLOSE_MS })
    return INTERRUPTED
  } finally {
    host.stdin.destroy()
    await client.close()
    stop.release()
  }
}

async function openReader(plan: ProducerPlan, io: ToolIo, signal: AbortSignal): Promise<ReadLine> {
  const { schemas, format, topic } = plan
  if (schemas === null) return (line, lineNumber) => recordOfLine(format, topic, line, lineNumber)
  const { schemaReader } = await import('./schema-reader.ts')
  return schemaReader(schemas, plan, { warn: (message) => io.err(`warning: ${message}`), signal })
}

async function sendLines(
  producer: Producer,
  read: ReadLine,
  plan: ProducerPlan,
  io: ToolIo,
): Promise<void> {
  const { stdin, stdout } = toolHost()
  const prompt = stdin.isTTY && stdout.isTTY ? '>' : ''
  const inFlight = { sends: new Set<Promise<void>>(), characters: 0 }
  let lineNumber = 1
  const warn = oncePerLoss((loss) => io.err(`warning: on line ${lineNumber}, ${loss}`))
  stdout.write(prompt)
  for await (const line of linesOf(stdin as AsyncIterable<Buffer>, warn)) {
    const record = tolerateLoss(() => read(line, lineNumber), warn)
    lineNumber += 1
    if (record !== null && plan.isSync) await producer.send(record)
    else if (record !== null) {
      inFlight.characters += line.length
      const sent = sendOrReport(producer, record, io).finally(() => {
        inFlight.characters -= line.length
        inFlight.sends.delete(sent)
      })
      inFlight.sends.add(sent)
      while (
        inFlight.sends.size >= MAX_IN_FLIGHT_RECORDS ||
        inFlight.characters >= MAX_IN_FLIGHT_CHARACTERS
      ) {
        // Without a flush, no send might complete until linger.ms has passed.
        await Promise.race([producer.flush(), ...inFlight.sends])
      }
    }
    stdout.write(prompt)
  }
  await Promise.all([producer.flush(), ...inFlight.sends])
}

/** Reports a failed send and continues, as Kafka's tool does without `--sync`. */
async function sendOrReport(producer: Producer, record: ProducerRecord, io: ToolIo): Promise<void> {
  try {
    await producer.send(record)
  } catch (error) {
    io.onSendError?.(error)
    const sizeOf = (bytes: ProducerRecord['key']): string =>
      bytes === null || bytes === undefined ? 'null' : `${Buffer.byteLength(bytes)} bytes`
    io.err(
      `Error when sending message to topic ${record.topic} with key: ${sizeOf(record.key)}, ` +
        `value: ${sizeOf(record.value)} with error: ${messageOf(error)}`,
    )
  }
}
