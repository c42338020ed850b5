// Turns the samples of a test into the frames and the feed of a replay.
import { cellText } from '../../src/base/cell-text.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import { cutStates } from '../server/cut-states.ts'
import { describeFaultEnd } from '../server/fault-list.ts'
import { ClusterObserver } from '../frames/cluster-observer.ts'
import { findDescription, type EventLine } from '../frames/describe-event.ts'
import type { KafketteEvent } from '../../src/ports/events.ts'
import { isInternal } from '../../platform/history/service-topics.ts'
import { ClientRoles } from '../../platform/history/messages/client-roles.ts'
import { EMPTY_FRAME } from '../model/frame-patch.ts'
import type { Frame, LogCell, PartitionState } from '../model/frame.ts'
import { failuresOf, isRoutineError } from '../model/request-filter.ts'
import type { Payload } from '../model/records.ts'
import { recordAt, type TracedRecord } from '../model/trace.ts'
import type { Recorder } from '../frames/recorder.ts'
import type { LoggedRead } from '../../platform/history/logs/consumer-log.ts'
import type { Attempt } from '../../platform/history/logs/produce-log.ts'
import type { RecordedRequest } from '../../platform/history/logs/request-log.ts'
import type { Redactor } from '../../src/base/redaction.ts'
import type { Observations, TracedCluster } from './traced-cluster.ts'
import { appendOf } from './traced-logs.ts'

const TAIL_OFFSETS = 24
const MAX_CLIENTS = 200

export interface StepSources {
  readonly cluster: TracedCluster
  readonly observations: Observations
  readonly secrets: Redactor
  /** These and the records are redacted, and their times count from the start of the test. */
  readonly requests: readonly RecordedRequest[]
  readonly records: readonly TracedRecord[]
}

/** Something that happened between two samples. */
interface Happening {
  readonly atMs: number
  readonly apply: (atMs: number) => void
}

export class StepWriter {
  readonly #sources: StepSources
  readonly #recorder: Recorder
  readonly #observer: ClusterObserver
  readonly #clients = new Map<string, ClientRoles>()

  constructor(sources: StepSources, recorder: Recorder) {
    this.#sources = sources
    this.#recorder = recorder
    this.#observer = new ClusterObserver(recorder.feed)
  }

  write(): void {
    const { observations, secrets, records } = this.#sources
    const byPartition = Map.groupBy(
      records.toSorted((a, b) => a.offset - b.offset),
      ({ topic, partition }) => topicPartitionKey(topic, partition),
    )
    const pending = this.#listHappenings().sort((a, b) => b.atMs - a.atMs)
    let previous = EMPTY_FRAME

    for (const { blocking, ...sample } of observations.samples) {
      const atMs = Math.max(0, sample.atMs - observations.startMs)
      const due = pending.splice(pending.findLastIndex((each) => each.atMs > atMs) + 1)
      for (const each of due.reverse()) each.apply(each.atMs)

      const clients = [...this.#clients].map(([id, roles]) => roles.toState(id, 'running'))
      const cuts = cutStates(
        blocking,
        sample.nodes.map(({ id }) => id),
        [...this.#clients.keys()],
      )
      const built = this.#observer.buildFrame(secrets.redactAll({ ...sample, atMs, clients, cuts }))
      const partitions = built.partitions.map((each) =>
        withTails(each, byPartition.get(each.id) ?? [], atMs),
      )
      const frame = { ...built, atMs, partitions }

      this.#noteFaults(previous, frame)
      if (previous !== EMPTY_FRAME) this.#noteCommits(previous, frame)
      this.#recorder.add(frame)
      previous = frame
    }
  }

  #listHappenings(): Happening[] {
    const { cluster, observations, secrets, requests } = this.#sources
    const { startMs, workerEvents } = observations

    const events = [...cluster.events.timed(), ...workerEvents]
      .filter(({ event }) => findDescription(event as KafketteEvent) !== null)
      .map(({ atMs, event }): Happening => ({
        atMs: atMs - startMs,
        apply: (at) => this.#observer.onEvent(secrets.redactAll(event), at),
      }))
    const produces = cluster.history.produces.attempts().map((attempt): Happening => ({
      atMs: attempt.request.arrivedMs - startMs,
      apply: (at) => this.#noteProduce(attempt, at),
    }))
    const others = requests.map((request): Happening => ({
      atMs: request.atMs,
      apply: () => this.#noteRequest(request),
    }))
    const starts = [...cluster.history.consumers.reads.values()]
      .filter(({ topic }) => !isInternal(topic))
      .map((read) => this.#lineAt(read.startedMs, 'fetch', ['notice', describeStart(read)]))
    const roles = this.#listRoleChanges()
    const schemas = cluster.history.registryRequests
      .list()
      .map(({ atMs, method, path, status, message }) => {
        const text = `The schema registry responded to ${method} ${path} with ${status}`
        const line: EventLine =
          message === null ? ['info', text] : ['problem', `${text}: ${message}`]
        return this.#lineAt(atMs, `registry ${status}`, line)
      })
    return [...events, ...produces, ...others, ...roles, ...starts, ...schemas].filter(
      ({ atMs }) => atMs >= 0,
    )
  }

  #listRoleChanges(): readonly Happening[] {
    const { cluster, observations, secrets } = this.#sources
    const { reads, members } = cluster.history.consumers

    const changes = [
      ...[...reads.values()]
        .filter(({ topic, lastMs }) => !isInternal(topic) && lastMs >= observations.startMs)
        .map(({ clientId, topic, startedMs }) => ({ clientId, topics: [topic], atMs: startedMs })),
      // A share consumer has no read until it gets a record.
      ...[...members.values()]
        .filter(({ isShare, left }) => isShare && left === null)
        .map(({ clientId, topics, joinedMs }) => ({ clientId, topics, atMs: joinedMs })),
      // A member that has left would otherwise be drawn as a consumer without a group.
      ...[...members.values()].flatMap(({ clientId, left }) =>
        left !== null && left.atMs >= observations.startMs
          ? { ...left, clientId, topics: null }
          : [],
      ),
    ]

    return changes.map(({ clientId, topics, atMs }) => ({
      atMs: Math.max(0, atMs - observations.startMs),
      apply: () => {
        const id = secrets.redact(clientId)
        if (topics === null) this.#clients.get(id)?.noteLeave()
        else this.#rolesOf(id)?.noteFetch(topics)
      },
    }))
  }

  #lineAt(monotonicMs: number, kind: string, [level, text]: EventLine): Happening {
    const { observations, secrets } = this.#sources
    return {
      atMs: monotonicMs - observations.startMs,
      apply: (at) => this.#recorder.feed.add(at, kind, () => [level, secrets.redact(text)]),
    }
  }

  #noteProduce(attempt: Attempt, atMs: number): void {
    if (isInternal(attempt.batch.topic)) return

    const { request, batch } = attempt
    const { clientId, topic } = this.#sources.secrets.redactAll({
      clientId: request.clientId,
      topic: batch.topic,
    })
    if (!request.isFromFixture) this.#rolesOf(clientId)?.noteProduce([topic], request.acks)

    const client = request.isFromFixture ? 'The test' : `Client "${clientId}"`
    const records = `${batch.records} record${batch.records === 1 ? '' : 's'}`
    for (const { start } of appendOf(attempt)) {
      const text = `${client} produced ${records} to ${topic}-${batch.partition} at offset ${start}`
      this.#recorder.feed.add(atMs, 'produce', () => ['notice', text])
    }
  }

  #noteRequest(request: RecordedRequest): void {
    const { atMs, api, clientId } = request
    const topics = request.topics.map(({ name }) => name)
    const scope = topics.length === 0 ? '' : ` for ${topics.join(', ')}`
    for (const error of failuresOf(request)) {
      const text = `${error}: ${api} from client "${clientId ?? ''}"${scope}`
      this.#recorder.feed.add(atMs, error, () => [isRoutineError(error) ? 'info' : 'problem', text])
    }
  }

  #noteFaults(before: Frame, { atMs, faults }: Frame): void {
    const { feed } = this.#recorder
    const ended = new Map(before.faults.map(({ id, text }) => [id, text]))
    for (const { id, text } of faults) {
      if (ended.get(id) !== text) feed.noteFault(atMs, text)
      ended.delete(id)
    }
    for (const [id, text] of ended) {
      feed.noteAction(atMs, describeFaultEnd(this.#sources.cluster, id, text))
    }
  }

  #noteCommits(before: Frame, { atMs, groups }: Frame): void {
    const earlier = new Map(before.groups.map(({ id, offsets }) => [id, offsets]))
    for (const { id, offsets = [] } of groups) {
      const known = new Map(earlier.get(id))
      const changed = offsets.filter(([partition, offset]) => known.get(partition) !== offset)
      if (changed.length === 0) continue

      const list = changed
        .map(([partition, offset]) => `offset ${offset} of ${partition}`)
        .join(', ')
      this.#recorder.feed.add(atMs, 'commit', () => [
        'notice',
        `Group "${id}" has committed ${list}`,
      ])
    }
  }

  #rolesOf(clientId: string): ClientRoles | undefined {
    if (!this.#clients.has(clientId) && this.#clients.size < MAX_CLIENTS) {
      this.#clients.set(clientId, new ClientRoles())
    }
    return this.#clients.get(clientId)
  }
}

function describeStart({
  group,
  clientId,
  topic,
  partition,
  startOffset,
  origin,
}: LoggedRead): string {
  const reader = group === null ? `Client "${clientId}"` : `Group "${group}"`
  const reason = origin === 'other' ? '' : ` (${origin})`
  return `${reader} started to fetch ${topic}-${partition} at offset ${startOffset}${reason}`
}

/** Gives each replica the records at its end, if the trace has all of them. */
function withTails(
  partition: PartitionState,
  records: readonly TracedRecord[],
  atMs: number,
): PartitionState {
  const replicas = partition.replicas.map((replica) => {
    const { log } = replica
    if (log === null || isInternal(partition.topic)) return replica

    const from = Math.max(log.start, log.end - TAIL_OFFSETS)
    const cells = records
      .filter((record) => record.offset >= from && record.offset < log.end && record.atMs <= atMs)
      // A replica that has diverged has other records at the same offsets.
      .filter(
        ({ offset, leaderEpoch }) =>
          log.epochs.findLast(([, start]) => start <= offset)?.[0] === leaderEpoch,
      )
      .map((record) => cellOf(recordAt(record, atMs)))
    return cells.length < log.end - from
      ? replica
      : { ...replica, log: { ...log, tail: { from, cells } } }
  })
  return { ...partition, replicas }
}

function cellOf({ offset, key, value, transaction, marker }: TracedRecord): LogCell {
  const textOf = (payload: Payload | null): string | null =>
    payload && cellText(Buffer.from(payload.text, payload.isBinary ? 'hex' : 'utf8'))
  const outcome = transaction === 'unknown' ? undefined : transaction
  return { offset, key: textOf(key), value: textOf(value), transaction: outcome, marker }
}
