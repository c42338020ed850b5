// Renders a message for the inspector.
import { ControlType } from '../../../src/wire/control-record.ts'
import { errorName } from '../../../src/wire/error-codes.ts'
import { ERROR_CODE } from '../../../src/wire/error-response.ts'
import { isDefault, isInVersions, type Field } from '../../../src/wire/field.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../../src/wire/messages/data.ts'
import { decodeMetadataRecord } from '../../../src/wire/metadata-record.ts'
import { metadataRecordSchemas } from '../../../src/wire/records/metadata.ts'
import { decodeFromBuffer, type MessageSchema } from '../../../src/wire/schema.ts'
import type { Struct } from '../../../src/wire/topic-layout.ts'
import { METADATA_TOPIC } from '../../../src/base/topic-name.ts'
import { isConnectSecret, isInternal, METADATA_TOPIC_ID } from '../service-topics.ts'
import type { MessageDetail } from '../traffic.ts'
import { attempt } from '../../../src/base/attempt.ts'
import { CODEC_NAMES } from '../../../src/base/codec-names.ts'
import { walkRecords, type BatchRecord, type BatchContainer } from '../records/batches.ts'
import { countRecords, HIDDEN } from './carried-records.ts'
import { readBody, type Decoded, type Header } from './decode.ts'
import { purposeOf } from './purposes.ts'
import type { Summary } from './summary.ts'
import { isSecretName } from '../../../src/base/secret-syntax.ts'

const MAX_LENGTH = 8000
/** The number of elements that each list shows. The first limit whose result fits is used. */
const LIST_LIMITS = [10, 4, 2, 1, 0]
const MAX_TEXT_LENGTH = 200
/** The resource type BROKER. As in Kafka, any of its configs may be a plugin's secret. */
const BROKER_RESOURCE = 4
const CONTROL_TYPES = Object.keys(ControlType)
/** The embedded messages of the classic consumer protocol. */
const EMBEDDED: Readonly<Record<string, MessageSchema<unknown>>> = {
  metadata: consumerProtocolSubscription,
  assignment: consumerProtocolAssignment,
}

/** `request` is the summary of the message itself, or of the request that it responds to. */
export function describeMessage(decoded: Decoded, own: Summary, request: Summary): MessageDetail {
  const { header, isResponse } = decoded
  let text = ''
  for (const limit of LIST_LIMITS) {
    text = JSON.stringify(new Renderer(decoded, request, limit).message(), null, 2)
    if (text.length <= MAX_LENGTH) break
  }
  return {
    title: `${header.api.name} ${isResponse ? 'response' : 'request'} v${header.version}`,
    purpose: purposeOf(header.api.name, isResponse, own, request),
    decoded: text,
  }
}

interface Place {
  readonly version: number
  readonly topic: string
  readonly isBrokerConfig?: boolean
}

/** Bytes are shown only in formats that hold no credentials. Any others appear as their size. */
class Renderer {
  readonly #decoded: Decoded
  readonly #request: Summary
  readonly #limit: number

  constructor(decoded: Decoded, request: Summary, limit: number) {
    this.#decoded = decoded
    this.#request = request
    this.#limit = limit
  }

  message(): Struct {
    const { header, body, sizeBytes } = this.#decoded
    return { sizeBytes, ...this.#headerAndBody(header, body) }
  }

  #headerAndBody({ api, version, correlationId, clientId }: Header, body: unknown): Struct {
    const { isResponse } = this.#decoded
    const { fields } = isResponse ? api.response : api.request
    const ofRequest = { api: api.name, version, correlationId, clientId: clientId && cut(clientId) }
    return {
      header: isResponse ? { correlationId } : ofRequest,
      body: body === null ? '(malformed)' : this.#struct(fields, body, { version, topic: '' }),
    }
  }

  /** Omits the fields that are not on the wire in this version. */
  #struct(fields: readonly Field[], value: unknown, outer: Place): Struct {
    const struct = value as Struct
    const isBrokerConfig = outer.isBrokerConfig ?? false
    const place = {
      version: outer.version,
      topic: this.#topicOf(struct) ?? outer.topic,
      isBrokerConfig: isBrokerConfig || struct['resourceType'] === BROKER_RESOURCE,
    }
    const isSecret = place.isBrokerConfig || isSecretName(String(struct['name']))
    const rendered: Record<string, unknown> = {}
    for (const field of fields) {
      const { name, versions = '0+', tagged } = field
      if (!isInVersions(versions, place.version)) continue
      if (isInVersions(tagged, place.version) && isDefault(field, struct[name])) continue
      const isHidden = name === 'value' && struct[name] !== null && isSecret
      rendered[name] = isHidden ? HIDDEN : this.#value(field, struct[name], place)
    }
    return rendered
  }

  #topicOf({ topic, name, topicId }: Struct): string | null {
    if (typeof topicId !== 'string') return null
    const given = topic ?? name
    if (typeof given === 'string' && given !== '') return given
    return topicId === METADATA_TOPIC_ID ? METADATA_TOPIC : this.#decoded.topicNames(topicId)
  }

  #value(field: Field, value: unknown, place: Place): unknown {
    const { name, fields } = field
    if (value === null) return null
    if (Array.isArray(value)) {
      const shown = value.slice(0, this.#limit).map((each) => this.#value(field, each, place))
      return withRest(shown, value.length)
    }
    if (fields !== undefined) return this.#struct(fields, value, place)
    if (Buffer.isBuffer(value)) return this.#bytes(name, value, place)
    if (typeof value === 'string') {
      return name === 'topicId' && place.topic !== value
        ? `(${cut(place.topic)}) ${value}`
        : cut(value)
    }
    if (typeof value === 'number' && ERROR_CODE.test(name)) return errorName(value)
    return typeof value === 'bigint' || value === Infinity ? String(value) : value
  }

  #bytes(name: string, bytes: Buffer, place: Place): unknown {
    const { header, isResponse, body } = this.#decoded
    if (name === 'records') return this.#records(bytes, place.topic)
    if (/authBytes|hmac|salt|storedKey|serverKey/.test(name)) return HIDDEN
    const { forwarded = null } = this.#request
    if (forwarded !== null && header.api.name === 'Envelope' && bytes === envelopeData(body)) {
      return this.#headerAndBody(forwarded, readBody(forwarded, isResponse, bytes))
    }
    const schema = (body as Struct)['protocolType'] === 'consumer' ? EMBEDDED[name] : undefined
    return (schema && attempt(() => this.#embedded(schema, bytes))) ?? `(${bytes.length} bytes)`
  }

  #embedded(schema: MessageSchema<unknown>, bytes: Buffer): Struct {
    const version = Math.min(bytes.readInt16BE(0), schema.validVersions[1])
    const value = decodeFromBuffer(schema, version, bytes, 2)
    return this.#struct(schema.fields, value, { version, topic: '' })
  }

  #records(bytes: Buffer, topic: string): unknown {
    const batches = new Map<BatchContainer, unknown[]>()
    let shown = 0
    attempt(() => {
      for (const [record, batch] of walkRecords(bytes)) {
        if (shown === this.#limit) break
        batches.set(batch, [...(batches.get(batch) ?? []), this.#record(record, topic)])
        shown += 1
      }
    })
    const rendered = [...batches].map(([batch, records]) => ({ ...batchFields(batch), records }))
    const omitted = countRecords(bytes) - shown
    if (omitted > 0) return [...rendered, `(${omitted} more records)`]
    return shown === 0 && bytes.length > 0 ? `(${bytes.length} bytes)` : rendered
  }

  #record(record: BatchRecord, topic: string): Struct {
    const { key, value, headers, controlType } = record
    // A producer numbers the records from 0, and the leader assigns the offsets.
    const position = { [this.#decoded.isResponse ? 'offset' : 'offsetDelta']: record.offset }
    if (controlType !== undefined)
      return { ...position, control: CONTROL_TYPES[controlType] ?? 'unknown' }
    if (topic === METADATA_TOPIC && value !== null) {
      const { type, version, data } = decodeMetadataRecord(value)
      const { fields } = metadataRecordSchemas[type]
      return { ...position, [type]: this.#struct(fields, data, { version, topic: '' }) }
    }
    const fields = { ...position, key: textOf(key), value: textOf(value) }
    if (isInternal(topic) || isConnectSecret(fields)) return { ...fields, value: value && HIDDEN }
    const shown = headers.slice(0, this.#limit).map((h) => ({ [cut(h.key)]: textOf(h.value) }))
    return headers.length === 0 ? fields : { ...fields, headers: withRest(shown, headers.length) }
  }
}

function batchFields({ header: batch }: BatchContainer): Struct {
  const compression = batch.codec !== 0 && { compression: CODEC_NAMES[batch.codec] }
  if (!('baseOffset' in batch)) return { magic: batch.magic, ...compression }

  const { baseOffset, partitionLeaderEpoch, producerId, producerEpoch, baseSequence } = batch
  return {
    baseOffset,
    partitionLeaderEpoch,
    ...(producerId >= 0 && { producerId, producerEpoch, baseSequence }),
    ...(batch.isTransactional && { isTransactional: true }),
    ...compression,
  }
}

function envelopeData(body: unknown): unknown {
  return (body as Struct)['requestData'] ?? (body as Struct)['responseData']
}

function withRest(shown: readonly unknown[], total: number): readonly unknown[] {
  return total > shown.length ? [...shown, `(${total - shown.length} more)`] : shown
}

function textOf(bytes: Buffer | null): string | null {
  if (bytes === null) return null
  const text = bytes.toString('utf8', 0, MAX_TEXT_LENGTH * 4).slice(0, MAX_TEXT_LENGTH + 1)
  const isBinary = /[^\P{Cc}\t\n\r]|\uFFFD/u.test(text)
  return isBinary ? `0x${cut(bytes.toString('hex', 0, MAX_TEXT_LENGTH))}` : cut(text)
}

function cut(text: string): string {
  return text.length > MAX_TEXT_LENGTH ? `${text.slice(0, MAX_TEXT_LENGTH)}…` : text
}
