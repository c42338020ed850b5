import type { ProducerRecord } from '../../../src/client/index.ts'
import { PRODUCER_DEFAULTS, sendAll } from '../kafka/clients.ts'
import { formatFields, splitBytes, unescapeText } from '../kafka/record-text.ts'
import { ProgramExit, unsupported } from '../outcome.ts'
import { errorText, pairsOf, rejectionOf, type RpkCall, type RpkCommand } from './rpk-call.ts'

const DEFAULT_OUTPUT = 'Produced to partition %p at offset %o with timestamp %d.\n'
/** A key, value or topic, and the text that ends it. */
const FIELD = /%([kvt])(\{json\})?((?!\{)[^%]*)/g

export const PRODUCE_COMMAND: RpkCommand = {
  options: `key|k= header|H= partition|p= format|f= output-format|o= compression|z= acks= tombstone|Z
    allow-auto-topic-creation max-message-bytes= delivery-timeout=`,
  change: 'records',
  run: produce,
}

function produce(rpk: RpkCall): Promise<void> {
  const { call, flags } = rpk
  const headers = [...new Map(pairsOf(flags, 'header'))].map(([key, value]) => ({ key, value }))
  const partition = flags.integer('partition') ?? -1

  const records = readFields(rpk).map((fields): ProducerRecord => {
    const topic = fields.get('t')?.toString() ?? flags.positionals[0]
    if (topic === undefined) throw flags.usageError('a topic is required')

    const key = fields.get('k') ?? (flags.value('key') || null)
    const value = fields.get('v') ?? ''
    const isTombstone = value.length === 0 && flags.has('tombstone')
    return {
      topic,
      key,
      headers,
      value: isTombstone ? null : value,
      partition: partition < 0 ? null : partition,
    }
  })

  return rpk.withKafka(async (admin, client) => {
    if (!flags.has('allow-auto-topic-creation')) {
      const error = await rejectionOf(
        admin.describeTopics([...new Set(records.map(({ topic }) => topic))]),
      )
      if (error !== null) throw new ProgramExit(1, `unable to produce record: ${errorText(error)}`)
    }

    const maxBytes = flags.integer('max-message-bytes') ?? -1
    const producer = client.producer({
      ...PRODUCER_DEFAULTS,
      acks: flags.value('acks') ?? '-1',
      'compression.type': flags.value('compression') ?? 'snappy',
      ...(maxBytes >= 0 && { 'max.request.size': String(maxBytes) }),
    })
    await sendAll(producer, records, (sent) => {
      const fields = {
        t: sent.topic,
        p: sent.partition,
        o: sent.offset,
        d: sent.timestampMs,
        k: sent.key ?? '',
        v: sent.value ?? '',
      }
      call.stdout(formatFields(flags.value('output-format') ?? DEFAULT_OUTPUT, fields))
    })
  })
}

/** As in rpk, a record that lacks a delimiter ends the input, but does not fail the command. */
function readFields({ call, flags, outcome }: RpkCall): Map<string, Buffer>[] {
  const format = flags.value('format') ?? '%v\n'
  if (format === '' || format.replaceAll(FIELD, '') !== '')
    throw unsupported(`the input format ${format}`)
  const layout = [...format.matchAll(FIELD)]

  const records: Map<string, Buffer>[] = []
  let rest = call.stdin
  while (rest.length > 0) {
    const fields = new Map<string, Buffer>()
    for (const [, name = '', json, delimiter = ''] of layout) {
      const [field, next] = splitBytes(rest, unescapeText(delimiter))
      if (next === null && delimiter !== '') {
        outcome.failure = `record ${records.length + 1} was not sent, because its delimiter is missing`
        call.stderr('record read error: unexpected EOF\n')
        return records
      }
      fields.set(name, json === undefined ? field : compactJson(field.toString()))
      rest = next ?? Buffer.alloc(0)
    }
    records.push(fields)
  }
  return records
}

function compactJson(text: string): Buffer {
  try {
    JSON.parse(text)
  } catch {
    throw unsupported('JSON input that the delimiter does not split into values')
  }
  return Buffer.from(text.replaceAll(/("(?:[^"\\]|\\.)*")|\s+/g, '$1'))
}
