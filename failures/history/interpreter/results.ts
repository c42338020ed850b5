// Reads the results of any response, although the APIs have different names for their fields, and
// matches them with the facts of the request.
import { ErrorCode, errorName } from '../../../src/wire/error-codes.ts'
import type { InterpretedRequest, Located, Rejected, RequestFact, ResponseFact } from '../facts.ts'

interface ResponsePart {
  readonly name?: string | null
  readonly topic?: string
  readonly topicId?: string
  readonly index?: number
  readonly partition?: number
  readonly partitionIndex?: number
  readonly errorCode?: number
  readonly partitionErrorCode?: number
  readonly acknowledgeErrorCode?: number
  readonly baseOffset?: number
  readonly oldStyleOffsets?: readonly number[]
  readonly committedOffset?: number | bigint
  readonly offset?: number
}

/** One level of a response: the top level, a partition, or a level in between that has an error. */
interface Result extends Pick<Rejected, 'topic' | 'partition'> {
  readonly topicId: string
  readonly errorCode: number
  readonly part: ResponsePart
}

const AWAITING = new Set(['sent', 'committing', 'ending-transaction', 'locating'])
const LOG_ENDS: Readonly<Record<number, Located['subject']>> = { '-1': 'latest', '-2': 'earliest' }

export function readResults(
  request: InterpretedRequest,
  body: ResponsePart,
  mayHaveErrors: boolean,
): ResponseFact[] {
  const { api, group } = request
  const isAwaited = request.facts.some(({ kind }) => AWAITING.has(kind))
  if (!mayHaveErrors && !isAwaited && api !== 'OffsetFetch') return []

  const results: Result[] = []
  collect(body, { topic: '', topicId: '' }, request.nameOf, results)

  const reported = new Set<Result>()
  const facts = isAwaited ? settleAll(request, results, reported) : []

  for (const result of results) {
    const { topic, partition, part } = result
    const errorCode = result.errorCode || (part.acknowledgeErrorCode ?? 0)
    if (errorCode !== 0 && !reported.has(result)) facts.push(reject(request, result, errorCode, -1))

    const hasOffset = api === 'OffsetFetch' && errorCode === 0
    if (partition !== null && (hasOffset || errorCode === ErrorCode.OFFSET_OUT_OF_RANGE)) {
      const offset = Number(part.committedOffset ?? -1)
      facts.push({ kind: 'located', subject: 'committed', group, topic, partition, offset })
    }
  }
  return facts
}

function collect(
  part: ResponsePart,
  parent: Pick<Result, 'topic' | 'topicId'>,
  nameOf: InterpretedRequest['nameOf'],
  results: Result[],
): void {
  const errorCode = part.errorCode ?? part.partitionErrorCode ?? 0
  const partition = part.partitionIndex ?? part.partition ?? part.index
  if (partition !== undefined) {
    results.push({ topic: parent.topic, topicId: parent.topicId, partition, errorCode, part })
    return
  }

  const { topicId = '' } = part
  const topic = part.name || part.topic || (topicId && nameOf(topicId))
  const own = { topic, topicId, partition: null, errorCode, part }
  if (errorCode !== 0 || results.length === 0) results.push(own)

  for (const list of Object.values(part)) {
    if (!Array.isArray(list) || typeof list[0] !== 'object') continue
    for (const child of list) collect(child as ResponsePart, own, nameOf, results)
  }
}

/** Matches results with the request's facts. Each result whose error it returns joins `reported`. */
function settleAll(
  request: InterpretedRequest,
  results: readonly Result[],
  reported: Set<Result>,
): ResponseFact[] {
  const { api } = request
  const [whole] = results
  const keyOf = ({ partition, topic, topicId }: Partial<Result>): string =>
    `${partition} ${topic || (api === 'Produce' ? topicId : '')}`
  const byPartition = new Map(results.map((result) => [keyOf(result), result]))
  const facts: ResponseFact[] = []

  for (const [index, fact] of request.facts.entries()) {
    if (!AWAITING.has(fact.kind)) continue

    const own = 'partition' in fact && whole?.errorCode === 0 ? byPartition.get(keyOf(fact)) : whole
    // An incremental ShareFetch response omits the partitions that have nothing to report.
    const result = own ?? (api === 'ShareFetch' ? whole : undefined)
    if (result === undefined) continue

    const isAcknowledgement = api === 'ShareFetch' && result !== whole
    const errorCode = isAcknowledgement ? (result.part.acknowledgeErrorCode ?? 0) : result.errorCode
    if (errorCode !== 0) reported.add(result)

    const settled =
      errorCode === 0 ? accept(fact, result.part, index) : reject(request, result, errorCode, index)
    if (settled !== null) facts.push(settled)
  }
  return facts
}

function accept(fact: RequestFact, part: ResponsePart, settles: number): ResponseFact | null {
  switch (fact.kind) {
    case 'sent': {
      const { topic, partition, records } = fact
      return { kind: 'written', settles, topic, partition, records, offset: part.baseOffset ?? -1 }
    }
    case 'committing':
      return { ...fact, kind: 'committed', settles }
    case 'ending-transaction':
      return { ...fact, kind: 'ended-transaction', settles }
    case 'locating': {
      const { topic, partition, timestamp } = fact
      const subject = LOG_ENDS[timestamp]
      const offset = part.oldStyleOffsets?.[0] ?? part.offset ?? -1
      return subject ? { kind: 'located', subject, group: null, topic, partition, offset } : null
    }
    default:
      return null
  }
}

function reject(
  { group }: InterpretedRequest,
  { topic, partition, part }: Result,
  errorCode: number,
  settles: number,
): Rejected {
  const error = errorName(errorCode)
  return {
    kind: 'rejected',
    settles,
    error,
    group,
    topic,
    partition,
    offset: part.baseOffset ?? -1,
  }
}
