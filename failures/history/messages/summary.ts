// Decides from its facts what a message means to a viewer: its kind, its partitions and its records.
import { topicPartitionKey, type TopicPartition } from '../../../src/base/topic-partition.ts'
import { METADATA_TOPIC } from '../../../src/base/topic-name.ts'
import type { Fact, FetcherKind, InterpretedRequest, ResponseFact } from '../facts.ts'
import { isInternal } from '../service-topics.ts'
import type { MessageKind, MessagePartition, MessageState } from '../traffic.ts'
import { acquiredRecords, carriedRecords, changesMetadata } from './carried-records.ts'
import { readHeader, type Header } from './decode.ts'

const MAX_PARTITIONS = 12
/** These APIs only read state, or set up a connection. */
const READ_ONLY_API = /^(ApiVersions|Metadata|Sasl|List)|Describe|Telemetry|StateSummary/

export interface Summary extends Pick<MessageState, 'kind' | 'partitions' | 'error'> {
  /** Set for a Fetch or ShareFetch response without records. */
  readonly isEmpty?: boolean
  /** Set for a Fetch response that makes the follower truncate its log. */
  readonly isDiverging?: boolean
  /** The partitions without a leader in a Metadata response. */
  readonly leaderless?: readonly string[]
  /** The remaining fields are those of a request that its response depends on. */
  readonly fetcher?: FetcherKind
  readonly acks?: number
  /** The request inside an Envelope. */
  readonly forwarded?: Header | null
}

/** The partitions that changed since the connection's previous such message; see `Conversation`. */
export type Changes = readonly string[]

const ROUTINE: Summary = { kind: 'routine', partitions: [] }
const COORDINATE: Summary = { kind: 'coordinate', partitions: [] }

export function summarizeMalformed(api: string): Summary {
  return coordinateIf(api !== 'ApiVersions')
}

export function summarizeRequest(request: InterpretedRequest, changes: Changes): Summary {
  const { facts, fetcher } = request
  const [first] = facts

  const acknowledged = byPartition(
    facts.filter((fact) => fact.kind === 'releasing' || 'from' in fact),
  )
  if (acknowledged.length > 0)
    return concerning(
      'consume',
      acknowledged.map(([id]) => withoutRecords(id)),
    )
  if (fetcher === 'quorum') return { ...coordinateIf(changes.length > 0), fetcher }
  if (fetcher !== null) return { ...concerning('replicate', changes.map(withoutRecords)), fetcher }

  switch (first?.kind) {
    case 'sent': {
      const batches = byPartition(facts.filter((fact) => fact.kind === 'sent'))
      const partitions = batches.map(([id, [sent]]) => {
        const { records, count } = carriedRecords(sent?.bytes ?? null)
        return { id, records: records.map((record) => ({ ...record, offset: -1 })), count }
      })
      return { ...concerning('produce', partitions), acks: first.acks }
    }
    case 'committing':
      return first.isTransactional
        ? anyRequest(request)
        : concerning('coordinate', changes.map(withoutRecords))
    case 'locating':
      return concerning('coordinate', changes.map(withoutRecords))
    case 'heartbeat':
      return coordinateIf(first.hasNews)
    case 'forwarding': {
      const forwarded = first.bytes && readHeader(first.bytes)
      return { ...coordinateIf(!READ_ONLY_API.test(forwarded?.api.name ?? '')), forwarded }
    }
    default:
      return anyRequest(request)
  }
}

/** `asked` is the summary of the request. */
export function summarizeResponse(
  request: InterpretedRequest,
  asked: Summary,
  facts: readonly ResponseFact[],
  changes: Changes,
): Summary {
  const failure = failureOf(facts)
  const hasFailed = failure.error !== undefined
  if (request.fetcher !== null) return { ...summarizeFetched(request, facts), ...failure }

  switch (request.facts[0]?.kind) {
    case 'sent':
      return { ...summarizeWritten(asked, facts), ...failure }
    case 'describing': {
      const leaderless = byPartition(
        facts.filter((fact) => fact.kind === 'rejected' && fact.error === 'LEADER_NOT_AVAILABLE'),
      ).map(([id]) => id)
      return { ...concerning('coordinate', changes.map(withoutRecords)), leaderless, ...failure }
    }
    case 'heartbeat': {
      const hasNews = facts.some((fact) => fact.kind === 'heartbeat' && fact.hasNews)
      return { ...coordinateIf(hasFailed || hasNews || changes.length > 0), ...failure }
    }
    case 'committing':
      return { ...(hasFailed && asked.kind === 'routine' ? COORDINATE : asked), ...failure }
    default:
      return { ...asked, ...failure }
  }
}

function summarizeWritten(asked: Summary, facts: readonly ResponseFact[]): Summary {
  const partitions = byPartition(facts).flatMap(([id, own]) => {
    const sent = asked.partitions.find((each) => each.id === id)
    if (sent === undefined) return []

    const [result] = own
    if (result?.kind !== 'written' || result.offset < 0) return { ...sent, ...failureOf(own) }

    const records = sent.records.map((each, index) => ({ ...each, offset: result.offset + index }))
    return { ...sent, records }
  })
  return concerning('produce', partitions)
}

function summarizeFetched(
  { fetcher, group }: InterpretedRequest,
  facts: readonly ResponseFact[],
): Summary {
  const isEmpty = !facts.some(({ kind }) => kind === 'fetched')
  const isDiverging = facts.some(({ kind }) => kind === 'diverged')

  if (fetcher === 'quorum') {
    const isNews = facts.some((fact) => fact.kind !== 'fetched' || changesMetadata(fact.bytes))
    return { ...coordinateIf(isNews), isEmpty, isDiverging }
  }

  const news = facts.filter(({ kind }) => kind !== 'committed')
  const partitions = byPartition(news).map(([id, own]) => {
    const ranges = own.filter((fact) => fact.kind === 'fetched')
    const { bytes = null, aborted, isShare = false } = ranges[0] ?? {}
    const carried = isShare ? acquiredRecords(bytes, ranges) : carriedRecords(bytes, aborted)
    return { id, ...carried, ...failureOf(own) }
  })

  // An error is routine in a fetch session, but not in a share session.
  if (group !== null && failureOf(facts).error !== undefined) return { kind: 'consume', partitions }

  const kind = fetcher === 'follower' ? 'replicate' : 'consume'
  return { ...concerning(kind, partitions), isEmpty, isDiverging }
}

function anyRequest({ api, topics: all }: InterpretedRequest): Summary {
  if (READ_ONLY_API.test(api)) return ROUTINE
  // The quorum's requests name the metadata log.
  if (all.length === 0 || all[0]?.name === METADATA_TOPIC) return COORDINATE

  const topics = all.filter(({ name }) => !isInternal(name))
  if (topics.length === 0) return ROUTINE

  const ids = topics.flatMap(({ name, partitions }) =>
    partitions.map((index) => topicPartitionKey(name, index)),
  )
  return { kind: 'coordinate', partitions: ids.slice(0, MAX_PARTITIONS).map(withoutRecords) }
}

/** The facts about each of the first partitions that are not internal. */
function byPartition<Each extends Fact>(facts: readonly Each[]): readonly [string, Each[]][] {
  const shown = facts.filter(
    (fact): fact is Each & TopicPartition =>
      'partition' in fact && fact.partition !== null && !isInternal(fact.topic),
  )
  const groups = Map.groupBy(shown, ({ topic, partition }) => topicPartitionKey(topic, partition))
  return [...groups].slice(0, MAX_PARTITIONS)
}

function concerning(kind: MessageKind, partitions: readonly MessagePartition[]): Summary {
  return partitions.length === 0
    ? ROUTINE
    : { kind, partitions: partitions.slice(0, MAX_PARTITIONS) }
}

function coordinateIf(isChange: boolean): Summary {
  return isChange ? COORDINATE : ROUTINE
}

function withoutRecords(id: string): MessagePartition {
  return { id, records: [], count: 0 }
}

function failureOf(facts: readonly ResponseFact[]): { readonly error?: string } {
  const rejected = facts.find((fact) => fact.kind === 'rejected')
  return rejected === undefined ? {} : { error: rejected.error }
}
