// The contents of the produce form. A part keeps its original bytes until it is edited.
import type { FullRecord, Payload, PayloadInput } from '../../../model/records.ts'

export interface RecordDraft {
  readonly topic: string
  /** Empty leaves the choice to the partitioner. */
  readonly partition: string
  /** Whether `partition` comes from the record that is resent, and not from the user. */
  readonly isPartitionInherited?: boolean
  readonly key: PartDraft
  readonly value: PartDraft
  readonly headers: readonly { readonly name: string; readonly value: PartDraft }[]
}

/** `original` is the schema of the record that is resent. */
export type Encoding = 'text' | 'hex' | 'original' | `subject:${string}`

export interface PartDraft {
  readonly text: string
  readonly isNull: boolean
  /** Default: the topic's subject if it exists, and otherwise text. */
  readonly encoding?: Encoding
  readonly version?: number
  readonly message?: string
  readonly original?: Payload
}

export const EMPTY_PART: PartDraft = { text: '', isNull: false }
const NULL_PART: PartDraft = { text: '', isNull: true }

export function draftOf(topic: string, record?: FullRecord): RecordDraft {
  if (record === undefined)
    return { topic, partition: '', key: NULL_PART, value: EMPTY_PART, headers: [] }

  return {
    topic,
    partition: String(record.partition),
    isPartitionInherited: true,
    key: partOf(record.key),
    value: partOf(record.value),
    headers: record.headers.map(({ name, value }) => ({ name, value: partOf(value) })),
  }
}

function partOf(original: Payload | null): PartDraft {
  if (original === null) return NULL_PART

  const { text, isBinary, schema, message, hex, isTruncated, sizeBytes } = original
  // The server's serializers write a prefix, which would contradict the header.
  if (schema?.isInHeader === true && hex !== undefined) {
    return partOf({ text: hex, isBinary: true, isTruncated, sizeBytes })
  }

  const plain = isBinary ? 'hex' : 'text'
  return {
    text,
    isNull: false,
    encoding: schema === undefined ? plain : 'original',
    message,
    original,
  }
}

/** A new key may belong in another partition than the record that is resent. */
export function editPart(
  draft: RecordDraft,
  part: 'key' | 'value',
  change: Partial<PartDraft>,
): RecordDraft {
  const isRekeyed = part === 'key' && draft.isPartitionInherited === true

  return {
    ...draft,
    [part]: { ...draft[part], ...change },
    partition: isRekeyed ? '' : draft.partition,
  }
}

export function subjectOf({ encoding }: PartDraft): string | undefined {
  return encoding?.startsWith('subject:') === true ? encoding.slice('subject:'.length) : undefined
}

export function withDefaultEncodings(draft: RecordDraft, subjects: readonly string[]): RecordDraft {
  const resolve = (part: 'key' | 'value'): PartDraft => {
    const subject = `${draft.topic}-${part}`
    return { encoding: subjects.includes(subject) ? `subject:${subject}` : 'text', ...draft[part] }
  }
  return { ...draft, key: resolve('key'), value: resolve('value') }
}

/** A text area turns every line break into LF, so this restores those of the resent record. */
export function restoreLineBreaks(text: string, original = ''): string {
  if (text === original.replaceAll(/\r\n?/g, '\n')) return original

  const usesCrlf = original.includes('\r\n') && !/(?<!\r)\n/.test(original)
  return usesCrlf ? text.replaceAll('\n', '\r\n') : text
}

export function isUnedited({ original, text, isNull, encoding }: PartDraft): boolean {
  return !isNull && text === original?.text && encoding === partOf(original).encoding
}

/** The body of `POST /api/records`. `source` is the topic of the record that is resent. */
export function requestBodyOf(
  { topic, partition, key, value, headers }: RecordDraft,
  source: string,
): object {
  return {
    topic,
    partition: partition || undefined,
    key: inputOf(key, `${source}-key`),
    value: inputOf(value, `${source}-value`),
    headers: headers.map((header) => ({ name: header.name, value: inputOf(header.value) })),
  }
}

function inputOf(part: PartDraft, originalSubject?: string): PayloadInput | undefined {
  const { text, isNull, encoding, version, message, original } = part
  if (isNull) return undefined
  // Encoding the decoded text again may give other bytes.
  if (original?.hex !== undefined && isUnedited(part)) return { text: original.hex, isHex: true }
  if (encoding === 'original') {
    return {
      text,
      subject: originalSubject,
      schemaId: original?.schema && Number(original.schema.id),
      message: original?.message,
    }
  }

  const subject = subjectOf(part)
  return subject === undefined
    ? { text, isHex: encoding === 'hex' }
    : { text, subject, version, message }
}
