import { isMessageSet, readBatchHeader } from '../../../src/wire/batch-header.ts'
import { upConvert } from '../../../src/wire/message-conversion.ts'
import { digestBatch, type BatchDigests } from '../../../src/wire/record-digests.ts'
import type { RecordContent } from '../entries.ts'
import type { BatchSummary, Sent, SentBatch } from '../facts.ts'
import { attempt } from '../../../src/base/attempt.ts'
import { recordsOf } from './batches.ts'
import { headerTexts } from './record-text.ts'

const MAX_CONTENT_BYTES = 4096

/** Reads the header of a producer's batch. Null if it is malformed, so that a broker rejects it. */
export function readSentBatch(sent: Buffer): (BatchSummary & Pick<Sent, 'bytes' | 'codec'>) | null {
  return attempt(() => {
    const bytes = isMessageSet(sent) ? upConvert(sent) : sent
    const header = readBatchHeader(bytes, 0)

    return {
      bytes,
      codec: header.codec,
      records: header.recordCount,
      timestampMs: header.maxTimestamp,
      producerId: header.producerId,
      producerEpoch: header.producerEpoch,
      baseSequence: header.baseSequence,
      isTransactional: header.isTransactional,
    }
  })
}

/** Returns no records if the bytes are malformed. */
export function decodeSent(bytes: Buffer | null): readonly RecordContent[] {
  const records =
    bytes && attempt(() => [...recordsOf({ bytes, header: readBatchHeader(bytes, 0) })])

  return (records ?? []).map(({ key, value, headers }) => ({
    keyBytes: key,
    bytes: value,
    headers: headerTexts(headers),
  }))
}

export function digestSent(sent: Sent, topicId: string, wantsDigests: boolean): SentBatch {
  const digested = wantsDigests ? digest(sent) : null
  const isKept = digested !== null && (sent.bytes?.length ?? 0) <= MAX_CONTENT_BYTES

  return {
    topic: sent.topic,
    topicId,
    partition: sent.partition,
    digests: digested?.digests ?? '',
    payloadDigests: digested?.payloadDigests,
    preview: digested?.preview ?? null,
    content: isKept ? sent.bytes?.toString('latin1') : undefined,
    // The header of a malformed batch can claim any number of records.
    records: wantsDigests && digested === null ? 0 : sent.records,
    timestampMs: sent.timestampMs,
    producerId: sent.producerId,
    producerEpoch: sent.producerEpoch,
    baseSequence: sent.baseSequence,
    isTransactional: sent.isTransactional,
  }
}

function digest({ bytes }: Sent): BatchDigests | null {
  return bytes && attempt(() => digestBatch(readBatchHeader(bytes, 0), bytes, 0, true))
}
