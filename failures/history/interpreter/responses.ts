// Turns a response into facts. A handler's response may omit the fields that have default values.
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { readAssignment } from '../../../src/wire/embedded-protocol.ts'
import type { ApiName, ResponseOf } from '../../../src/wire/request.ts'
import type { InterpretedRequest, ResponseFact } from '../facts.ts'
import { measureFetched } from '../records/fetched-span.ts'
import { readResults } from './results.ts'

type Interpreter<Body> = (body: Partial<Body>, request: InterpretedRequest) => ResponseFact[]

type Acquired = Partial<ResponseOf<'ShareFetch'>['responses'][number]['partitions'][number]>
type GroupHeartbeat = ResponseOf<'ConsumerGroupHeartbeat'> & { readonly activeTasks?: unknown }

/** What a response without a top-level error says besides its results. */
const INTERPRETERS: { readonly [Name in ApiName]?: Interpreter<ResponseOf<Name>> } = {
  Fetch: readFetched,
  ShareFetch: readAcquired,

  JoinGroup: readJoined,
  SyncGroup: ({ assignment }, request) => {
    const topics = (assignment && readAssignment(assignment))?.assignedPartitions ?? []
    return [assign(request, request.memberId, topics)]
  },
  ConsumerGroupHeartbeat: readHeartbeat,
  ShareGroupHeartbeat: readHeartbeat,
  StreamsGroupHeartbeat: readHeartbeat,

  Metadata: ({ topics = [] }) =>
    topics.map(({ name, partitions = [] }: Partial<(typeof topics)[number]>) => {
      const inOrder = partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex)
      return { kind: 'described', topic: name ?? '', leaders: inOrder.map((each) => each.leaderId) }
    }),
  BrokerHeartbeat: ({ shouldShutDown = false, isFenced }) => [
    { kind: 'heartbeat', hasNews: shouldShutDown, isFenced },
  ],
}

/** Pass false for `mayHaveErrors` to skip the search for errors in a response that has none. */
export function interpretResponse(
  request: InterpretedRequest,
  body: object,
  mayHaveErrors = true,
): readonly ResponseFact[] {
  const results = readResults(request, body, mayHaveErrors)

  const interpret: Interpreter<object> | undefined = INTERPRETERS[request.api as ApiName]
  const { errorCode = 0 } = body as { readonly errorCode?: number }
  if (interpret === undefined || errorCode !== 0) return results

  return interpret(body, request).concat(results)
}

function readFetched(
  { responses = [] }: Partial<ResponseOf<'Fetch'>>,
  { facts: asked, nameOf, isReadCommitted }: InterpretedRequest,
): ResponseFact[] {
  const facts: ResponseFact[] = []
  let positions: ReadonlyMap<string, number> | undefined

  for (const { topic: name, topicId, partitions } of responses) {
    const topic = name || nameOf(topicId)

    for (const each of partitions as Partial<(typeof partitions)[number]>[]) {
      const { partitionIndex: partition = 0, records: bytes, divergingEpoch } = each
      if ((divergingEpoch?.endOffset ?? -1) >= 0) facts.push({ kind: 'diverged', topic, partition })
      if (!bytes?.length) continue

      positions ??= new Map(
        asked
          .filter((fact) => fact.kind === 'fetching')
          .map((fact) => [topicPartitionKey(fact.topic, fact.partition), fact.offset]),
      )
      const span = measureFetched(bytes, positions.get(topicPartitionKey(topic, partition)))
      if (span === null) continue

      const isolation = { isReadCommitted, isShare: false, aborted: each.abortedTransactions ?? [] }
      facts.push({ kind: 'fetched', topic, partition, bytes, ...span, ...isolation })
    }
  }
  return facts
}

/** A share consumer gets whole batches, but only the acquired offsets are its own. */
function readAcquired(
  { responses = [] }: Partial<ResponseOf<'ShareFetch'>>,
  { nameOf, isReadCommitted }: InterpretedRequest,
): ResponseFact[] {
  return responses.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(
      ({ partitionIndex = 0, records: bytes = null, acquiredRecords = [] }: Acquired) =>
        acquiredRecords.map(({ firstOffset, lastOffset }) => ({
          kind: 'fetched',
          topic: nameOf(topicId),
          partition: partitionIndex,
          bytes,
          from: firstOffset,
          to: lastOffset,
          records: lastOffset - firstOffset + 1,
          isReadCommitted,
          isShare: true,
          aborted: [],
        })),
    ),
  )
}

/** Before KIP-394, a new member gets its ID only when the rebalance has ended. */
function readJoined(
  { memberId }: { readonly memberId?: string | null },
  request: InterpretedRequest,
): ResponseFact[] {
  return request.facts
    .filter((fact) => fact.kind === 'joining')
    .map((fact) => ({ ...fact, kind: 'joined', memberId: memberId ?? fact.memberId }))
}

function readHeartbeat(body: Partial<GroupHeartbeat>, request: InterpretedRequest): ResponseFact[] {
  const { memberId, memberEpoch: epoch = 0, assignment, activeTasks } = body
  const previous = request.facts.find((fact) => fact.kind === 'heartbeat')?.epoch
  const hasNews = epoch < 1 || epoch !== previous || Boolean(assignment ?? activeTasks)

  const facts: ResponseFact[] = [
    { kind: 'heartbeat', hasNews, epoch },
    ...readJoined(body, request),
  ]
  if (!assignment || epoch < 0) return facts

  const topics = assignment.topicPartitions.map(({ topicId, partitions }) => ({
    topic: request.nameOf(topicId),
    partitions,
  }))
  return [...facts, assign(request, memberId ?? request.memberId, topics)]
}

function assign(
  { group }: InterpretedRequest,
  memberId: string | null,
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): ResponseFact {
  const partitions = topics.flatMap((each) =>
    each.partitions.map((partition) => topicPartitionKey(each.topic, partition)),
  )
  return { kind: 'assigned', group: group ?? '', memberId: memberId ?? '', partitions }
}
