import { setBounded } from '../../src/base/bounded-map.ts'
import type { Config } from '../../src/base/config-def.ts'
import type { EventSink } from '../../src/ports/events.ts'
import { ErrorCode, errorMessage, errorName } from '../../src/wire/error-codes.ts'
import {
  createTopicsApi,
  type CreateTopicsRequest,
} from '../../src/wire/messages/19-create-topics.ts'
import type { Input } from '../../src/wire/schema.ts'
import {
  OFFSETS_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from '../metadata/topic-name.ts'
import type { ControllerSender, RequestContext, TopicCreation } from '../api/request-context.ts'
import { forwardToController } from '../api/shared/forwarding.ts'
import type { TopologyTopic } from '../group/streams/topology.ts'

export interface AutoTopicCreationOptions {
  readonly config: Config
  readonly channel: ControllerSender
  readonly events: EventSink
  readonly liveBrokers: () => number
}

export type Topic = NonNullable<Input<CreateTopicsRequest>['topics']>[number]

export interface CreationFailure {
  /** The name of the error code, or the connection's error. */
  readonly reason: string
  readonly message: string
}

const CREATE_TOPICS_VERSION = 7
/** Beyond this many creations in flight, a request is ignored until the client retries. */
const MAX_IN_FLIGHT = 1000
const MAX_FAILURES = 1000

/** Creates internal and auto-created topics on demand (auto.create.topics.enable, KIP-590). */
export class AutoTopicCreation implements TopicCreation {
  readonly #options: AutoTopicCreationOptions
  readonly #inFlight = new Set<string>()
  /** The last failure to create each internal topic of a streams group. */
  readonly #failures = new Map<string, { readonly message: string; readonly untilMs: number }>()

  constructor(options: AutoTopicCreationOptions) {
    this.#options = options
  }

  requestTopic(name: string): void {
    const { config } = this.#options
    if (name === OFFSETS_TOPIC) this.requestOffsetsTopic()
    else if (name === TRANSACTION_STATE_TOPIC) this.#create(transactionStateTopic(config))
    else if (name === SHARE_GROUP_STATE_TOPIC) this.#create(shareGroupStateTopic(config))
    else {
      this.#create({
        name,
        numPartitions: config.int('num.partitions'),
        replicationFactor: config.int('default.replication.factor'),
      })
    }
  }

  requestOffsetsTopic(): void {
    this.#create(offsetsTopic(this.#options.config))
  }

  /** Creates a topic as this broker's principal. A topic that exists is not a failure. */
  create(topic: Topic, done: (failure: CreationFailure | null) => void): void {
    const timeoutMs = this.#options.config.int('request.timeout.ms')
    const body = { topics: [topic], timeoutMs, validateOnly: false }
    this.#options.channel.send(
      createTopicsApi,
      CREATE_TOPICS_VERSION,
      body,
      timeoutMs,
      (error, response) => {
        const result = response?.topics[0]
        const code = result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR
        if (error === null && exists(code)) return done(null)
        const reason = error?.message ?? errorName(code)
        done({ reason, message: result?.errorMessage ?? reason })
      },
    )
  }

  requestStreamsTopics(
    context: RequestContext,
    topics: readonly TopologyTopic[],
    backoffMs: number,
  ): ReadonlyMap<string, string> {
    const nowMs = context.services.clock.monoMs()
    const failures = new Map<string, string>()
    const due: TopologyTopic[] = []
    for (const topic of topics) {
      const failure = this.#failures.get(topic.name)
      if (failure !== undefined && nowMs < failure.untilMs)
        failures.set(topic.name, failure.message)
      else if (this.#begin(topic.name)) due.push(topic)
    }
    if (due.length > 0) this.#createForClient(context, due, backoffMs)
    return failures
  }

  /** The controller authorizes the creation again, and applies the client's mutation quota. */
  #createForClient(
    context: RequestContext,
    due: readonly TopologyTopic[],
    backoffMs: number,
  ): void {
    const timeoutMs = this.#options.config.int('request.timeout.ms')
    forwardToController({
      api: createTopicsApi,
      context: { ...context, apiVersion: CREATE_TOPICS_VERSION },
      request: { topics: due.map(streamsTopic), timeoutMs, validateOnly: false },
      timeoutMs,
      failure: (errorCode) => ({ topics: due.map(({ name }) => ({ name, errorCode })) }),
      respond: (response) => {
        for (const { name } of due) this.#inFlight.delete(name)
        const results = response === 'close' ? [] : (response?.topics ?? [])
        const untilMs = context.services.clock.monoMs() + backoffMs
        for (const { name = '', errorCode = ErrorCode.NONE, errorMessage: text } of results) {
          if (exists(errorCode)) continue
          const message = text ?? errorMessage(errorCode)
          setBounded(this.#failures, name, { message, untilMs }, MAX_FAILURES)
          this.#emitFailure(name, errorName(errorCode))
        }
      },
    })
  }

  /** Returns false if the topic cannot be requested now. */
  #begin(name: string): boolean {
    if (this.#inFlight.has(name) || this.#inFlight.size >= MAX_IN_FLIGHT) return false
    this.#inFlight.add(name)
    return true
  }

  #emitFailure(topic: string, reason: string): void {
    const { events, liveBrokers } = this.#options
    events.emit('topic.creation-refused', { topic, reason, liveBrokers: liveBrokers() })
  }

  #create(topic: Topic): void {
    const name = topic.name ?? ''
    if (!this.#begin(name)) return
    this.create(topic, (failure) => {
      this.#inFlight.delete(name)
      if (failure !== null) this.#emitFailure(name, failure.reason)
    })
  }
}

function exists(code: number): boolean {
  return code === ErrorCode.NONE || code === ErrorCode.TOPIC_ALREADY_EXISTS
}

function streamsTopic(topic: TopologyTopic): CreateTopicsRequest['topics'][number] {
  return {
    name: topic.name,
    numPartitions: topic.partitions,
    replicationFactor: topic.replicationFactor === 0 ? -1 : topic.replicationFactor,
    assignments: [],
    configs: topic.topicConfigs.map(({ key, value }) => ({ name: key, value })),
  }
}

function offsetsTopic(config: Config): Topic {
  return {
    name: OFFSETS_TOPIC,
    numPartitions: config.int('offsets.topic.num.partitions'),
    replicationFactor: config.int('offsets.topic.replication.factor'),
    configs: configsOf({
      'cleanup.policy': 'compact',
      'compression.type': 'producer',
      'segment.bytes': config.int('offsets.topic.segment.bytes'),
    }),
  }
}

function transactionStateTopic(config: Config): Topic {
  return {
    name: TRANSACTION_STATE_TOPIC,
    numPartitions: config.int('transaction.state.log.num.partitions'),
    replicationFactor: config.int('transaction.state.log.replication.factor'),
    configs: configsOf({
      'unclean.leader.election.enable': 'false',
      'compression.type': 'uncompressed',
      'cleanup.policy': 'compact',
      'min.insync.replicas': config.int('transaction.state.log.min.isr'),
      'segment.bytes': config.int('transaction.state.log.segment.bytes'),
    }),
  }
}

function shareGroupStateTopic(config: Config): Topic {
  return {
    name: SHARE_GROUP_STATE_TOPIC,
    numPartitions: config.int('share.coordinator.state.topic.num.partitions'),
    replicationFactor: config.int('share.coordinator.state.topic.replication.factor'),
    configs: configsOf({
      'cleanup.policy': 'delete',
      'compression.type': 'producer',
      'segment.bytes': config.int('share.coordinator.state.topic.segment.bytes'),
      'min.insync.replicas': config.int('share.coordinator.state.topic.min.isr'),
      'retention.ms': -1,
    }),
  }
}

function configsOf(values: Readonly<Record<string, string | number>>): Topic['configs'] {
  return Object.entries(values).map(([name, value]) => ({ name, value: String(value) }))
}
