import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { createTopicsApi } from '../../../src/wire/messages/19-create-topics.ts'
import { deleteTopicsApi } from '../../../src/wire/messages/20-delete-topics.ts'
import type { AdminOperation } from '../history/operation.ts'
import type { AdminPlan } from '../plan/workload-plan.ts'
import { ClientLink } from './client-link.ts'
import {
  beginOperation,
  errorNameOf,
  errorOfCode,
  outcomeOf,
  type EndOperation,
} from './outcome.ts'
import { jitter, type Incarnation, type IncarnationContext } from './workload-actor.ts'

const REQUEST_TIMEOUT_MS = 2000
/** Limits the number of live topics, because each one adds load on every broker. */
const TOPICS_MAX = 4
const PARTITIONS_MAX = 3

export class AdminIncarnation implements Incarnation {
  readonly #plan: AdminPlan
  readonly #context: IncarnationContext
  readonly #link: ClientLink
  /** Topics that may exist, oldest first. */
  readonly #topics: string[] = []
  #created = 0
  #open: { readonly end: EndOperation<AdminOperation>; readonly operation: AdminOperation } | null =
    null
  #isDescribing = false
  #isStopped = false

  constructor(plan: AdminPlan, context: IncarnationContext) {
    this.#plan = plan
    this.#context = context
    this.#link = ClientLink.of(context, REQUEST_TIMEOUT_MS, [])
    this.#wait()
  }

  stop(): void {
    this.#isStopped = true
    this.#link.closeWhenIdle(this, 'admin.closing')
  }

  pending(): string | null {
    const isOpen = this.#open !== null || this.#isDescribing
    if (this.#link.isClosed || !isOpen) return null
    const what = this.#open?.operation.op ?? 'describe'
    return `admin ${this.#context.process} waits for ${what}`
  }

  abandon(): void {
    this.#link.abandon()
    this.#open?.end('crashed')
    this.#open = null
  }

  #wait(): void {
    const delayMs = jitter(this.#context.random, this.#plan.everyMs)
    this.#link.after(delayMs, 'admin.next', () => this.#act())
  }

  /** Runs one operation at a time, so that their order is known. */
  #act(): void {
    if (this.#isStopped) return
    const { random } = this.#context
    const oldest = this.#topics[0]
    const choice = random.below(4)
    if (oldest === undefined || (choice < 2 && this.#topics.length < TOPICS_MAX)) this.#create()
    else if (choice === 2) this.#describe(oldest)
    else this.#delete(oldest)
  }

  #create(): void {
    const { random, process } = this.#context
    // Topic names cannot contain a slash, but the process name has one after a restart.
    const name = `${process.replace('/', '.')}-${this.#created}`
    this.#created += 1
    this.#topics.push(name)
    const numPartitions = 1 + random.below(PARTITIONS_MAX)
    const call = {
      api: createTopicsApi,
      timeoutMs: REQUEST_TIMEOUT_MS,
      limits: { min: 4 },
      body: () => ({
        topics: [{ name, numPartitions, replicationFactor: -1 }],
        timeoutMs: REQUEST_TIMEOUT_MS,
      }),
    }
    this.#invoke({ op: 'create-topic', topic: name, numPartitions })
    this.#link.request('any', 'main', call, (error, response) => {
      this.#end(error ?? errorOfCode(response?.topics[0]?.errorCode ?? 0))
    })
  }

  #delete(name: string): void {
    const call = {
      api: deleteTopicsApi,
      timeoutMs: REQUEST_TIMEOUT_MS,
      body: (version: number) => ({
        ...(version >= 6 ? { topics: [{ name }] } : { topicNames: [name] }),
        timeoutMs: REQUEST_TIMEOUT_MS,
      }),
    }
    this.#invoke({ op: 'delete-topic', topic: name })
    this.#link.request('any', 'main', call, (error, response) => {
      const problem = error ?? errorOfCode(response?.responses[0]?.errorCode ?? 0)
      const isGone = problem === null || errorNameOf(problem) === 'UNKNOWN_TOPIC_OR_PARTITION'
      if (isGone) this.#topics.splice(this.#topics.indexOf(name), 1)
      this.#end(problem)
    })
  }

  /** Not recorded in the history, because a broker's metadata may be stale. */
  #describe(name: string): void {
    this.#isDescribing = true
    const call = {
      api: metadataApi,
      timeoutMs: REQUEST_TIMEOUT_MS,
      limits: { min: 4 },
      body: () => ({ topics: [{ name }], allowAutoTopicCreation: false }),
    }
    this.#link.request('any', 'main', call, () => {
      this.#isDescribing = false
      this.#wait()
    })
  }

  #invoke(operation: AdminOperation): void {
    const end = beginOperation(this.#context, operation, (error) => outcomeOf('admin', error))
    this.#open = { end, operation }
  }

  #end(error: Error | null): void {
    const open = this.#open
    this.#open = null
    if (open === null) return
    open.end(error)
    if (error !== null) this.#forgetRejected(open.operation, error)
    this.#wait()
  }

  #forgetRejected({ op, topic }: AdminOperation, error: Error): void {
    const exists = errorOfCode(ErrorCode.TOPIC_ALREADY_EXISTS)?.code === errorNameOf(error)
    if (op !== 'create-topic' || exists || outcomeOf('admin', error) !== 'fail') return
    this.#topics.splice(this.#topics.indexOf(topic), 1)
  }
}
