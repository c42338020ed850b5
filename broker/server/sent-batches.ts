import { isMessageSet } from '../../src/wire/batch-header.ts'
import { errorName } from '../../src/wire/error-codes.ts'
import { upConvert } from '../../src/wire/message-conversion.ts'
import type { ProduceRequest, ProduceResponse } from '../../src/wire/messages/00-produce.ts'
import { readBatchHeader, type BatchHeader } from '../../src/wire/record-batch.ts'
import { digestBatch, type BatchDigests } from './record-digests.ts'

/** A summary of one batch of a Produce request, for the fixture's checks. */
export interface SentBatch
  extends
    Pick<BatchDigests, 'digests' | 'preview'>,
    Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'baseSequence' | 'isTransactional'> {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  readonly records: number
  /** The largest timestamp that the producer gave a record; -1 in message format 0. */
  readonly timestampMs: number
}

/** The end of a leader's log. */
export interface LogPosition {
  readonly topicId: string
  readonly leaderEpoch: number
  readonly endOffset: number
}

export interface BatchResult {
  readonly error: string | null
  /** -1 unless the batch is in the log, which it can be despite an error. */
  readonly offset: number
}

/** Selects the batches to digest. The others get empty `digests` and no `preview`. */
export type DigestFilter = (topicId: string, header: BatchHeader) => boolean

const UNDIGESTED = { digests: '', preview: null }

/** The well-formed batches of a Produce request. */
export function sentBatches(
  { topicData }: ProduceRequest,
  topicOf: (name: string, id: string) => { readonly name: string; readonly id: string },
  shouldDigest: DigestFilter,
): readonly SentBatch[] {
  // If a request lists a partition twice, the last entry wins, as in the handler.
  const batches = new Map<string, SentBatch | null>()
  for (const { name, topicId: id, partitionData } of topicData) {
    const { name: topic, id: topicId } = topicOf(name, id)
    for (const { index: partition, records } of partitionData) {
      const batch =
        records === null ? null : summarize({ topic, topicId, partition }, records, shouldDigest)
      batches.set(`${topic}/${topicId}/${partition}`, batch)
    }
  }
  return [...batches.values()].filter((batch) => batch !== null)
}

/** The result of each batch; null if the response lacks it, or there is no response. */
export function batchResults(
  response: unknown,
  batches: readonly SentBatch[],
): readonly (BatchResult | null)[] {
  const results = new Map<string, BatchResult>()
  const topics = (response as Partial<ProduceResponse> | null)?.responses ?? []
  for (const { name, topicId, partitionResponses } of topics) {
    for (const { index, errorCode, baseOffset = -1 } of partitionResponses) {
      const error = errorCode === 0 ? null : errorName(errorCode)
      results.set(`${name || topicId}/${index}`, { error, offset: baseOffset })
    }
  }
  return batches.map(
    ({ topic, topicId, partition }) =>
      results.get(`${topic}/${partition}`) ?? results.get(`${topicId}/${partition}`) ?? null,
  )
}

function summarize(
  { topic, topicId, partition }: Pick<SentBatch, 'topic' | 'topicId' | 'partition'>,
  sent: Buffer,
  shouldDigest: DigestFilter,
): SentBatch | null {
  try {
    const bytes = isMessageSet(sent) ? upConvert(sent) : sent
    const header = readBatchHeader(bytes, 0)
    const { digests, preview } = shouldDigest(topicId, header)
      ? digestBatch(header, bytes, 0)
      : UNDIGESTED
    const { producerId, producerEpoch, baseSequence, isTransactional } = header
    const { recordCount: records, maxTimestamp: timestampMs } = header
    return {
      topic,
      topicId,
      partition,
      digests,
      preview,
      records,
      timestampMs,
      producerId,
      producerEpoch,
      baseSequence,
      isTransactional,
    }
  } catch {
    // The handler rejects a malformed batch.
    return null
  }
}
