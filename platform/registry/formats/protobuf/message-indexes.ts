// The path from a file to the message of a payload: a count and the indexes, as zigzag varints.
import { InvalidDataError } from '../schema-format.ts'
import {
  allMessages,
  excerpt,
  type ProtoContainer,
  type ProtoMessage,
  type ProtoFile,
} from './model.ts'

/** The tag of field 1. A smaller byte cannot start a message. */
const FIRST_TAG = 8

/** Finds a message by its full name, or else by the end of its full name. */
export function findMessage(file: ProtoFile, name: string): ProtoMessage | null {
  const messages = allMessages(file).filter(({ mapEntry }) => mapEntry === null)
  const prefix = file.fullName === '' ? '' : `${file.fullName}.`
  return (
    messages.find(({ fullName }) => fullName === name.replace(/^\./, '')) ??
    messages.find(({ fullName }) => fullName === prefix + name) ??
    messages.find(({ fullName }) => fullName.endsWith(`.${name}`)) ??
    null
  )
}

/** Returns the named message, or the first one. Throws `InvalidDataError`. */
export function selectMessage(file: ProtoFile, name?: string): ProtoMessage {
  const message = name === undefined ? (file.messages[0] ?? null) : findMessage(file, name)
  if (message !== null) return message
  const suffix = name === undefined ? '' : ` named ${excerpt(name)}`
  throw new InvalidDataError(`The schema has no message${suffix}`)
}

export function encodeIndexes(message: ProtoMessage): Buffer {
  if (message === message.file.messages[0]) return Buffer.of(0)
  const indexes: number[] = []
  for (let parent: ProtoContainer = message.file; parent !== message;) {
    const path = `${message.fullName}.`
    const index = parent.messages.findIndex(({ fullName }) => path.startsWith(`${fullName}.`))
    indexes.push(index)
    parent = parent.messages[index] as ProtoMessage
  }
  const bytes: number[] = []
  for (const index of [indexes.length, ...indexes]) {
    let rest = index * 2
    for (; rest > 0x7f; rest >>>= 7) bytes.push((rest & 0x7f) | 0x80)
    bytes.push(rest)
  }
  return Buffer.from(bytes)
}

/** Splits a payload into its message type and the encoded message. Throws `InvalidDataError`. */
export function splitPayload(file: ProtoFile, payload: Buffer): readonly [ProtoMessage, Buffer] {
  if (payload[0] === 0) return [selectMessage(file), payload.subarray(1)]
  const found = followIndexes(file, payload)
  if (found !== null) return found
  // @kafkajs/confluent-schema-registry writes no indexes.
  if ((payload[0] ?? FIRST_TAG) >= FIRST_TAG) return [selectMessage(file), payload]
  throw new InvalidDataError('The message indexes of the payload match no message in the schema')
}

function followIndexes(file: ProtoFile, payload: Buffer): readonly [ProtoMessage, Buffer] | null {
  let at = 0
  const readIndex = (): number => {
    for (let shift = 0, value = 0; shift < 28 && at < payload.length; shift += 7) {
      const byte = payload[at++] as number
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return value % 2 === 0 ? value / 2 : -1
    }
    return -1
  }
  let message: ProtoMessage | undefined
  for (let remaining = readIndex(); remaining > 0; remaining -= 1) {
    const { messages }: ProtoContainer = message ?? file
    const index = readIndex()
    message = messages[index]
    // A record is never a map entry, but @confluentinc/schemaregistry does not count the entries.
    if (message?.mapEntry === 'explicit') {
      message = messages.filter(({ mapEntry }) => mapEntry === null)[index]
    }
    if (message?.mapEntry !== null) return null
  }
  return message === undefined ? null : [message, payload.subarray(at)]
}
