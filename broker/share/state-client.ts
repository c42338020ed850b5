import { exponentialBackoffMs } from '../../src/base/backoff.ts'
import type { Offset } from '../../src/base/ids.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { Address, Network } from '../../src/ports/network.ts'
import { ErrorCode, errorMessage } from '../../src/wire/error-codes.ts'
import { initializeShareGroupStateApi } from '../../src/wire/messages/83-initialize-share-group-state.ts'
import { readShareGroupStateApi } from '../../src/wire/messages/84-read-share-group-state.ts'
import { writeShareGroupStateApi } from '../../src/wire/messages/85-write-share-group-state.ts'
import { deleteShareGroupStateApi } from '../../src/wire/messages/86-delete-share-group-state.ts'
import { readShareGroupStateSummaryApi } from '../../src/wire/messages/87-read-share-group-state-summary.ts'
import type { Api } from '../../src/wire/schema.ts'
import { sharePartitionKey, type StateBatch } from '../../src/wire/share-state.ts'
import { BrokerConnections } from './broker-connections.ts'
import {
  toMemberError,
  type PersistedChange,
  type PersistedState,
  type SharePartitionId,
  type StatePersister,
} from './persister.ts'

const FIRST_RETRY_MS = 20
const MAX_RETRY_MS = 1000
/** The total retry time before a request fails with COORDINATOR_NOT_AVAILABLE. */
const RETRY_TIMEOUT_MS = 30_000

interface StateApi<Fields> {
  readonly api: Api<StateRequest<Fields>, StateResponse>
  readonly version: number
}

interface StateRequest<Fields> {
  groupId: string
  topics: { topicId: string; partitions: (Fields & { partition: number })[] }[]
}

interface StateResponse {
  results: { topicId: string; partitions: StateResult[] }[]
}

/** One partition's result. The optional fields depend on the API. */
export interface StateResult {
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly stateEpoch?: number
  readonly leaderEpoch?: number
  readonly startOffset?: Offset
  readonly deliveryCompleteCount?: number
  readonly stateBatches?: readonly StateBatch[]
}

const STATE_REQUESTS = {
  initialize: { api: initializeShareGroupStateApi, version: 0 },
  read: { api: readShareGroupStateApi, version: 0 },
  write: { api: writeShareGroupStateApi, version: 1 },
  delete: { api: deleteShareGroupStateApi, version: 0 },
  summarize: { api: readShareGroupStateSummaryApi, version: 1 },
} as const

export type StateRequestName = keyof typeof STATE_REQUESTS

export interface StateClientOptions {
  readonly clock: Clock
  readonly network: Network
  readonly clientId: string
  readonly requestTimeoutMs: number
  /** The address of the key's share coordinator; null if there is none. */
  readonly coordinatorOf: (key: string) => Address | null
}

interface Task {
  readonly id: SharePartitionId
  readonly key: string
  readonly name: StateRequestName
  readonly fields: object
  readonly done: (result: StateResult) => void
  readonly deadlineMs: number
  retries: number
}

/**
 * The client for share coordinators. It retries while a coordinator moves, keeps each share
 * partition's requests in order, and batches requests with the same broker, API and group. A leader
 * uses it even for a coordinator on the same broker, so that there is one path to test.
 */
export class StateClient implements StatePersister {
  readonly #options: StateClientOptions
  readonly #connections: BrokerConnections
  /** One queue per share partition. Its head is in flight or waiting for a retry. */
  readonly #queues = new Map<string, Task[]>()
  #ready: Task[] = []
  #isSending = false
  #isClosed = false

  constructor(options: StateClientOptions) {
    this.#options = options
    this.#connections = new BrokerConnections(options)
  }

  read(...[id, leaderEpoch, done]: Parameters<StatePersister['read']>): void {
    this.request('read', id, { leaderEpoch }, (result) => {
      const state: PersistedState = {
        stateEpoch: result.stateEpoch ?? 0,
        startOffset: result.startOffset ?? -1,
        batches: result.stateBatches ?? [],
      }
      done(problemIn(result), state)
    })
  }

  write(
    id: SharePartitionId,
    change: PersistedChange,
    done: Parameters<StatePersister['write']>[2],
  ): void {
    this.request('write', id, change, (result) => done(problemIn(result)))
  }

  /** Calls `done` once, with the coordinator's result or COORDINATOR_NOT_AVAILABLE. */
  request(
    name: StateRequestName,
    id: SharePartitionId,
    fields: object,
    done: (result: StateResult) => void,
  ): void {
    const key = sharePartitionKey(id.groupId, id.topicId, id.partition)
    const deadlineMs = this.#options.clock.monoMs() + RETRY_TIMEOUT_MS
    const task: Task = { id, key, name, fields, done, deadlineMs, retries: 0 }
    if (this.#isClosed) return this.#later(() => done(unavailable(task)))
    const queue = this.#queues.get(key)
    if (queue === undefined) this.#queues.set(key, [task])
    else queue.push(task)
    if (queue === undefined) this.#send(task)
  }

  /** Fails every pending request. */
  close(): void {
    this.#isClosed = true
    const waiting = [...this.#queues.values()].flat()
    this.#queues.clear()
    this.#ready = []
    this.#connections.close()
    for (const task of waiting) task.done(unavailable(task))
  }

  /** Defers the send, so that tasks added together share a request. */
  #send(task: Task): void {
    this.#ready.push(task)
    if (this.#isSending) return
    this.#isSending = true
    this.#later(() => {
      this.#isSending = false
      const ready = this.#ready
      this.#ready = []
      if (!this.#isClosed) this.#sendAll(ready)
    })
  }

  #sendAll(tasks: readonly Task[]): void {
    const requests = new Map<string, { readonly address: Address; readonly tasks: Task[] }>()
    for (const task of tasks) {
      const address = this.#options.coordinatorOf(task.key)
      if (address === null) {
        this.#retry(task)
        continue
      }
      const name = `${address.host}:${address.port} ${task.name} ${task.id.groupId}`
      const request = requests.get(name)
      if (request === undefined) requests.set(name, { address, tasks: [task] })
      else request.tasks.push(task)
    }
    for (const { address, tasks: together } of requests.values()) this.#request(address, together)
  }

  #request(address: Address, tasks: readonly Task[]): void {
    const [first] = tasks
    const connection = this.#connections.to(address)
    if (first === undefined || connection === null) return
    const { api, version } = STATE_REQUESTS[first.name] as StateApi<object>
    const body = { groupId: first.id.groupId, topics: topicsOf(tasks) }
    const { requestTimeoutMs } = this.#options
    connection.request(api, version, body, requestTimeoutMs, (_error, response) => {
      for (const task of tasks) this.#onResponse(task, resultOf(response, task.id))
    })
  }

  #onResponse(task: Task, result: StateResult | null): void {
    if (this.#isClosed) return
    if (result === null || isRetriable(result.errorCode)) this.#retry(task)
    else this.#finish(task, result)
  }

  #retry(task: Task): void {
    const { clock } = this.#options
    const delayMs = exponentialBackoffMs(task.retries++, FIRST_RETRY_MS, MAX_RETRY_MS)
    if (clock.monoMs() + delayMs >= task.deadlineMs) {
      return this.#finish(task, unavailable(task))
    }
    clock.after(delayMs, 'share-state.retry', () => {
      if (!this.#isClosed) this.#send(task)
    })
  }

  #finish(task: Task, result: StateResult): void {
    const queue = this.#queues.get(task.key)
    queue?.shift()
    const next = queue?.[0]
    if (next === undefined) this.#queues.delete(task.key)
    else this.#send(next)
    task.done(result)
  }

  #later(fn: () => void): void {
    this.#options.clock.after(0, 'share-state.send', fn)
  }
}

function topicsOf(tasks: readonly Task[]) {
  return [...Map.groupBy(tasks, ({ id }) => id.topicId)].map(([topicId, entries]) => ({
    topicId,
    partitions: entries.map(({ id, fields }) => ({ ...fields, partition: id.partition })),
  }))
}

/** Null if there is no response. Coordinators omit invalid entries, such as an empty group ID. */
function resultOf(response: StateResponse | null, id: SharePartitionId): StateResult | null {
  if (response === null) return null
  const partitions = response.results
    .filter(({ topicId }) => topicId === id.topicId)
    .flatMap((topic) => topic.partitions)
  const found = partitions.find(({ partition }) => partition === id.partition)
  return found ?? failed(id, ErrorCode.UNKNOWN_SERVER_ERROR)
}

function isRetriable(errorCode: number): boolean {
  return (
    errorCode === ErrorCode.NOT_COORDINATOR ||
    errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE ||
    errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
  )
}

function problemIn({ errorCode, errorMessage: text }: StateResult) {
  return errorCode === ErrorCode.NONE ? null : toMemberError(errorCode as ErrorCode, text)
}

function unavailable({ id }: Task): StateResult {
  return failed(id, ErrorCode.COORDINATOR_NOT_AVAILABLE)
}

function failed({ partition }: SharePartitionId, errorCode: ErrorCode): StateResult {
  return { partition, errorCode, errorMessage: errorMessage(errorCode) }
}
