import { ReceivedRecords } from '../../../dashboard/frames/client-records.ts'
import type { CountedRecord } from '../../ledger/record-counter.ts'
import {
  CONSUMER_SETTINGS,
  type ClientRole,
  type ConsumerSettings,
  type GroupProtocol,
} from '../../model/sandbox.ts'
import type { ClientState } from '../../../failures/history/traffic.ts'
import { present } from '../../../src/base/assert.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import { parseClientConfig } from '../../../src/client/client-config.ts'
import { ConsumerCore } from '../../../src/client/consumer/consumer-core.ts'
import { NO_HOOKS } from '../../../src/client/consumer/rebalance-steps.ts'
import { ShareConsumerCore } from '../../../src/client/share/share-consumer-core.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import {
  assertSetting,
  commonProperties,
  describeError,
  exit,
  type ClientApplication,
  type ClientContext,
} from './sandbox-client.ts'
import type { PolledRecord } from './sandbox-counter.ts'

const POLL_MS = 1000
const RETRY_MS = 500
const COMMIT_TIMEOUT_MS = 5000
const CLOSE_TIMEOUT_MS = 5000

export const DEFAULT_CONSUMER: ConsumerSettings = { commit: 'after', processing: '0' }

export interface SandboxSubscription {
  readonly topic: string
  readonly group: string
  readonly protocol: GroupProtocol
}

interface HeldRecord extends TopicPartition {
  readonly offset: number
  readonly counted: CountedRecord | null
}

interface Process {
  readonly ports: NodePorts
  readonly client: ConsumerCore | ShareConsumerCore
  readonly isAutoCommit: boolean
  /** Polled, and not yet processed. */
  held: HeldRecord[]
}

/** An application that polls, processes and commits in a loop. */
export class SandboxConsumer implements ClientApplication {
  readonly name: string
  readonly subscription: SandboxSubscription
  error: string | null = null
  readonly #context: ClientContext
  readonly #received = new ReceivedRecords()
  #settings: ConsumerSettings
  #process: Process | null = null
  #isStopping = false

  constructor(
    context: ClientContext,
    subscription: SandboxSubscription,
    settings: ConsumerSettings,
  ) {
    this.name = context.name
    this.subscription = subscription
    this.#context = context
    this.#settings = settings
    context.counter.addGroup(subscription.group)
  }

  get role(): ClientRole {
    return { role: 'consumer', ...this.subscription, settings: this.#settings }
  }

  /** The records that this consumer will still process, unless it is killed. */
  get held(): readonly CountedRecord[] {
    if (!this.#context.backend.world.node(this.name).isUp) return []
    return this.#process?.held.flatMap(({ counted }) => counted ?? []) ?? []
  }

  describe(): Omit<ClientState, 'process'> {
    const consumes = [this.subscription.topic]
    return { id: this.name, produces: [], consumes, received: this.#received.state }
  }

  start(ports: NodePorts): void {
    const isAutoCommit = this.#settings.commit === 'auto'
    const client = this.#createClient(ports, isAutoCommit)
    this.error = null
    this.#process = { ports, client, isAutoCommit, held: [] }
    this.#poll(this.#process)
  }

  /** The consumer finishes the records of its current poll first. */
  stop(): void {
    this.#isStopping = true
  }

  pending(): string | null {
    return this.#process?.held.length === 0 ? null : 'records are being processed'
  }

  /** A setting takes effect at the next poll. */
  set(name: string, value: string): void {
    assertSetting(CONSUMER_SETTINGS, this.name, name, value)
    if (name === 'commit' && this.subscription.protocol === 'share') {
      throw new ConfigError('A share consumer commits no offsets. It acknowledges each record.')
    }
    this.#settings = { ...this.#settings, [name]: value }
  }

  #poll(process: Process): void {
    const { client, ports } = process
    const { commit } = this.#settings
    if (this.#isStopping) {
      return this.#close(process, () => exit(this.#context))
    }
    // Only a new consumer can have another value of enable.auto.commit.
    if (process.isAutoCommit !== (commit === 'auto')) {
      return this.#close(process, () => this.start(ports))
    }
    const pollAgain = (): void => this.#poll(process)
    client.poll(POLL_MS, (error, records: readonly PolledRecord[] | null) => {
      if (error !== null) this.error = `A poll failed: ${describeError(error)}`
      if (records === null) return void ports.clock.after(RETRY_MS, 'sandbox.poll', pollAgain)
      if (records.length === 0) return pollAgain()

      const { counter } = this.#context
      this.#received.add(records)
      process.held = records.map((record) => ({ ...record, counted: counter.identify(record) }))

      if (commit === 'before') return this.#commitFirst(process, pollAgain)
      if (commit !== 'after') this.error = null
      this.#work(process, commit === 'after' ? () => this.#commit(process, pollAgain) : pollAgain)
    })
  }

  #work(process: Process, done: () => void): void {
    const delayMs = Number(this.#settings.processing)
    if (delayMs === 0) while (process.held.length > 0) this.#finishRecord(process)
    if (process.held.length === 0) return done()
    process.ports.clock.after(delayMs, 'sandbox.process', () => {
      this.#finishRecord(process)
      this.#work(process, done)
    })
  }

  #finishRecord({ held }: Process): void {
    const { counted } = present(held.shift(), 'a held record')
    const { group, protocol } = this.subscription
    const processor = { group, client: this.name, isShared: protocol === 'share' }
    if (counted !== null) this.#context.counter.process(processor, counted)
  }

  /** If the commit fails, another member may get the records, so they are polled again instead. */
  #commitFirst(process: Process, done: () => void): void {
    const { client } = process
    this.#commit(process, (isCommitted) => {
      if (isCommitted || !(client instanceof ConsumerCore)) return this.#work(process, done)
      for (const record of process.held.splice(0).reverse()) {
        const isAssigned = client.subscription.assigned.some(
          ({ partition }) => partition === record.partition,
        )
        if (isAssigned) client.seek(record, record.offset)
      }
      done()
    })
  }

  /** A share consumer acknowledges its records with the next poll. */
  #commit({ client }: Process, done: (isCommitted: boolean) => void): void {
    const finish = (error: Error | null): void => {
      this.error = error === null ? null : `A commit failed: ${describeError(error)}`
      done(error === null)
    }
    if (!(client instanceof ConsumerCore)) return finish(null)
    client.group?.commit(client.consumed(), COMMIT_TIMEOUT_MS, finish)
  }

  #close({ client }: Process, done: () => void): void {
    if (client instanceof ConsumerCore) client.close(CLOSE_TIMEOUT_MS, done)
    else client.commit(COMMIT_TIMEOUT_MS, () => client.close(CLOSE_TIMEOUT_MS, done))
  }

  #createClient(ports: NodePorts, isAutoCommit: boolean): Process['client'] {
    const { topic, group, protocol } = this.subscription
    const common = {
      ...commonProperties(this.#context),
      'group.id': group,
      'max.poll.records': '20',
      'fetch.max.wait.ms': '1000',
    }
    if (protocol === 'share') {
      const client = new ShareConsumerCore(parseClientConfig('shareConsumer', common).config, ports)
      client.subscribe([topic])
      return client
    }
    const { config } = parseClientConfig('consumer', {
      ...common,
      'group.protocol': protocol,
      'auto.offset.reset': 'earliest',
      'allow.auto.create.topics': 'false',
      'enable.auto.commit': String(isAutoCommit),
      'max.poll.interval.ms': '30000',
      'default.api.timeout.ms': '10000',
      ...(protocol === 'classic' && {
        'session.timeout.ms': '6000',
        'heartbeat.interval.ms': '1000',
      }),
    })
    const client = new ConsumerCore(config, ports)
    client.subscribe({ kind: 'topics', topics: [topic] }, NO_HOOKS)
    return client
  }
}
