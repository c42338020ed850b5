// Follows a record through the topics that the application both writes and consumes, such as those
// between two services or a retry topic, to the stage that lost, duplicated or reordered it.
import { mayBeAppended } from '../../../failures/causes/index.ts'
import {
  fetchesOf,
  isSamePartition,
  type ProduceEntry,
} from '../../../failures/history/journal/index.ts'
import { eventsOf } from '../history/history.ts'
import type { ViolationKind } from '../report.ts'
import { describePosition, type Delivered, type Delivery } from './delivery.ts'
import { EvidenceIndex, SAMPLE_RECORDS, type Copy } from './record-history.ts'
import type { Run } from './rules.ts'
import { OutputTarget } from './target.ts'

/** The records that reached a stage. Their inputs, outputs and requests are those of that stage. */
export interface PipelineStage extends Pick<Delivery, 'target' | 'lost' | 'delivered'> {
  readonly index: EvidenceIndex
}

/** The stage of the first violation of this kind. Without intermediate topics, there is only one. */
export function findStage(kind: ViolationKind, delivery: Delivery, run: Run): PipelineStage {
  const { target, lost, duplicated, reordered } = delivery
  const lists: Record<string, readonly Delivered[]> = { lost, duplicated, reordered }
  const record = lists[kind]?.[0]
  const output = record?.outputs.findLast(({ topic }) => target.isPrimary(topic))
  const place = kind === 'lost' ? lost[0]?.missing[0] : output?.topic

  // Each connector of a pipeline is compared on its own.
  const route = place && run.app !== 'connectors' ? new Route(place, delivery, run) : null
  if (record === undefined || route === null || route.topics.length === 0)
    return { ...delivery, index: new EvidenceIndex(run, target) }

  const { id } = record
  const broken = route.required.findIndex((topic) => {
    if (kind === 'duplicated') return route.mayBeTwiceIn(id, topic)

    const [copy] = route.copiesOf(id, topic)
    if (kind === 'lost' || copy === undefined) return copy === undefined

    const [other] = route.copiesOf(reordered[0]?.overtakenBy.id ?? '', topic)
    return other?.partition !== copy.partition || other.offset < copy.offset
  })
  const passed = broken < 0 ? route.required : route.required.slice(0, broken)
  const from = kind === 'lost' ? route.copiesOf(id).at(-1)?.topic : passed.at(-1)
  return route.stageBetween(from, route.required[broken])
}

/** The path from the input to one output topic or sink. */
class Route {
  /** The intermediate topics, and in their order those that no delivered record has bypassed. */
  readonly topics: readonly string[]
  readonly required: readonly string[]
  readonly #place: string
  readonly #delivery: Delivery
  readonly #run: Run
  readonly #index: EvidenceIndex
  readonly #stored = new Map<ProduceEntry, boolean>()

  constructor(place: string, delivery: Delivery, run: Run) {
    this.#place = place
    this.#delivery = delivery
    this.#run = run
    this.#index = new EvidenceIndex(run, delivery.target, () => true)

    const committed = new Set(eventsOf(run, 'commit').map(({ topic }) => topic))
    const written = new Set(eventsOf(run, 'produce').map(({ topic }) => topic))
    const sample = delivery.delivered
      .filter(({ outputs }) => outputs.some(({ topic }) => topic === place))
      .slice(0, SAMPLE_RECORDS)
    const isLeftOut = (topic: string): boolean =>
      topic === place ||
      topic === run.contents.inputs[0]?.topic ||
      sample.some(({ id }) => this.#isBranch(id, topic))

    this.topics = [...written].filter((topic) => committed.has(topic) && !isLeftOut(topic))
    this.required = this.topics.filter(
      (topic) => sample.length > 0 && sample.every(({ id }) => this.#sendsOf(id, topic).length > 0),
    )
  }

  /** Returns the stored copies of a record, in order of time. */
  copiesOf(id: string, only?: string): readonly Copy[] {
    return this.#index
      .copiesOf(id)
      .filter(({ topic }) => (only === undefined ? this.topics.includes(topic) : topic === only))
      .filter(({ send }) => this.#isStored(send))
  }

  /** A broker can append a batch without saying so, and then append its retry too. */
  mayBeTwiceIn(id: string, topic: string): boolean {
    const unconfirmed = this.#sendsOf(id, topic)
      .filter((send) => send.producerId < 0 && !hasOffset(send))
      .filter((send) => mayBeAppended(send) && send.error !== 'NOT_LEADER_OR_FOLLOWER')
    return new Set(this.copiesOf(id, topic).map(describePosition)).size + unconfirmed.length > 1
  }

  /** `from` is undefined for the stage that reads the input. */
  stageBetween(from: string | undefined, to = this.#place): PipelineStage {
    const { target, lost, delivered } = this.#delivery
    const isLast = to === this.#place
    const arrivalOf = (id: string): Copy | undefined =>
      from === undefined ? undefined : this.copiesOf(id, from).at(-1)

    const view = (record: Delivered): Delivered[] => {
      const { id } = record
      const input = from === undefined ? record.input : arrivalOf(id)
      const outputs = isLast
        ? record.outputs.filter((it) => it.topic === to)
        : this.copiesOf(id, to)
      return input === undefined ? [] : [{ id, input, outputs }]
    }
    const viewAll = (records: readonly Delivered[]): Delivered[] =>
      records.flatMap(view).sort((a, b) => a.input.offset - b.input.offset)

    const detours = new Set(this.topics.filter((topic) => !this.required.includes(topic)))
    const isOwn = (send: ProduceEntry, id: string): boolean => {
      const sends = this.#index.copiesOf(id).map((each) => each.send)
      const arrival = arrivalOf(id)?.send
      return (
        (send.topic === to || detours.has(send.topic) || target.isDeadLetter(send.topic)) &&
        (arrival === undefined || sends.indexOf(send) > sends.indexOf(arrival))
      )
    }

    const lostHere = lost
      .filter(({ missing }) => missing.includes(this.#place))
      .filter(({ id }) => this.copiesOf(id).at(-1)?.topic === from)
    return {
      target: isLast ? target : new OutputTarget({ output: to, guarantee: 'at-least-once' }),
      lost: viewAll(lostHere).map((record) => ({ ...record, missing: [to] })),
      delivered: viewAll(delivered).filter(({ outputs }) => outputs.length > 0),
      index: new EvidenceIndex(this.#run, target, isOwn),
    }
  }

  #sendsOf(id: string, topic: string): readonly ProduceEntry[] {
    return this.#index.copiesOf(id).flatMap(({ send }) => (send.topic === topic ? send : []))
  }

  /** Whether this record's output shows that it does not come from its copy in the topic. */
  #isBranch(id: string, topic: string): boolean {
    const [output, ...again] = this.copiesOf(id, this.#place)
    const [copy] = this.copiesOf(id, topic)
    if (!output || !copy || again.length > 0 || this.#sendsOf(id, topic).length > 1) return false

    const { atMs, clientId } = output.send
    if (fetchesOf(this.#run.events, copy).every((fetch) => fetch.atMs > atMs)) return true

    const own = eventsOf(this.#run, 'fetch').filter((fetch) => fetch.clientId === clientId)
    const readsOthers = own.length > 0 && own.every((fetch) => fetch.topic !== topic)
    return clientId === copy.send.clientId && readsOthers
  }

  #isStored(send: ProduceEntry): boolean {
    const isStored = this.#stored.get(send) ?? (hasOffset(send) && !this.#wasUndone(send))
    this.#stored.set(send, isStored)
    return isStored
  }

  /** Whether its transaction did not commit, or a later batch took its offsets after a truncation. */
  #wasUndone(send: ProduceEntry): boolean {
    if (!send.isTransactional && send.acks < 0) return false

    const later = { events: this.#run.events.slice(this.#run.events.indexOf(send) + 1) }
    if (send.isTransactional)
      return !eventsOf(later, 'end-txn').find((end) => end.producerId === send.producerId)?.isCommit

    return eventsOf(later, 'produce')
      .filter((each) => isSamePartition(each, send))
      .some((each) => hasOffset(each) && each.baseOffset <= send.baseOffset)
  }
}

/** The response with an injected error has the base offset 0. */
function hasOffset({ error, baseOffset }: ProduceEntry): boolean {
  return error === 'NONE' && baseOffset >= 0
}
