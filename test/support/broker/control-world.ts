import { Controller, type ControllerOptions } from '../../../broker/controller/controller.ts'
import { MAX_RECORDS_PER_BATCH } from '../../../broker/controller/controller-result.ts'
import type { ConfigRules } from '../../../broker/controller/control-context.ts'
import { parseBrokerConfig, topicConfigDef } from '../../../broker/config/config.ts'
import { ResourceType } from '../../../broker/metadata/configs-image.ts'
import { MetadataImage, type PartitionState } from '../../../broker/metadata/image.ts'
import { assert, present } from '../../../src/base/assert.ts'
import { KafketteError } from '../../../src/base/errors.ts'
import type { Uuid } from '../../../src/base/uuid.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { SimWorld } from '../../../src/sim/sim-world.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { AllocateProducerIdsResponse } from '../../../src/wire/messages/67-allocate-producer-ids.ts'
import {
  alterPartitionApi,
  type AlterPartitionRequest,
  type AlterPartitionResponse,
} from '../../../src/wire/messages/56-alter-partition.ts'
import {
  brokerHeartbeatApi,
  type BrokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
} from '../../../src/wire/messages/63-broker-heartbeat.ts'
import {
  brokerRegistrationApi,
  type BrokerRegistrationRequest,
  type BrokerRegistrationResponse,
} from '../../../src/wire/messages/62-broker-registration.ts'
import {
  createTopicsApi,
  type CreateTopicsRequest,
  type CreateTopicsResponse,
} from '../../../src/wire/messages/19-create-topics.ts'
import {
  deleteTopicsApi,
  type DeleteTopicsRequest,
  type DeleteTopicsResponse,
} from '../../../src/wire/messages/20-delete-topics.ts'
import { decodeFromBuffer, encodeToBuffer, type Api, type Input } from '../../../src/wire/schema.ts'
import type { MetadataRecord } from '../../../src/wire/records/metadata.ts'

const CLUSTER_ID = 'a-cluster-id-of-22-cha'

/** A record in the metadata log. */
export interface LoggedRecord {
  readonly record: MetadataRecord
  readonly offset: number
  readonly epoch: number
}

export interface ControlWorldOptions {
  readonly seed?: number
  /** Node configs, by their Kafka names. */
  readonly properties?: Readonly<Record<string, string>>
  readonly features?: ReadonlyMap<string, number>
  /** Whether batches commit as soon as they are appended. Otherwise, call `commit`. */
  readonly isCommitting?: boolean
  readonly isActive?: boolean
}

/** Minimal config rules: Kafka's topic configs and one list-valued broker config. */
const testConfigRules: ConfigRules = {
  validate: (resourceType, values) => {
    for (const [name, value] of resourceType === ResourceType.TOPIC ? values : []) {
      const message = topicConfigDef.problemWith(name, value)
      if (message !== null) return { errorCode: ErrorCode.INVALID_CONFIG, message }
    }
    return null
  },
  listDefault: (resourceType, name) => {
    if (resourceType === ResourceType.TOPIC && name === 'cleanup.policy') return ['delete']
    return name === 'log.dirs' ? [] : null
  },
  describeTopic: (overrides) =>
    [...overrides].map(([name, value]) => ({
      name,
      value,
      readOnly: false,
      configSource: 1,
      isSensitive: false,
    })),
}

/** The directory ID of a broker with a single log directory. */
export function directoryOf(brokerId: number): Uuid {
  return uuidOf(0xd1, brokerId)
}

/** A deterministic UUID that is unique for each kind and number. */
export function uuidOf(kind: number, number: number): Uuid {
  const bytes = Buffer.alloc(16, kind)
  bytes.writeUInt32BE(number, 12)
  return bytes.toString('base64url')
}

/** A controller on a simulated node, with an in-memory log whose commits the test controls. */
export class ControlWorld {
  readonly world: SimWorld
  readonly controller: Controller
  readonly log: LoggedRecord[] = []
  readonly batches: (readonly MetadataRecord[])[] = []
  readonly events: NodeEvent[] = []
  isCommitting: boolean
  /** Makes every append fail as if the node had lost leadership. */
  isDeposed = false
  /** If set, every append fails with this error. */
  appendError: Error | null = null
  epoch = 1
  readonly quorum = new TestQuorum(this)
  readonly #properties: Readonly<Record<string, string>>

  constructor(options: ControlWorldOptions = {}) {
    this.world = new SimWorld({ seed: options.seed ?? 1 })
    this.world.onEvent((event) => this.events.push(event))
    this.isCommitting = options.isCommitting ?? true
    this.#properties = options.properties ?? {}
    this.controller = this.newController({ features: options.features })
    if (options.isActive ?? true) this.activate()
  }

  newController(options: Partial<ControllerOptions> = {}): Controller {
    const { clock, random, events } = this.world.node('controller').ports
    return new Controller({
      nodeId: 1,
      clusterId: CLUSTER_ID,
      config: parseBrokerConfig({
        'node.id': '1',
        'process.roles': 'broker,controller',
        'controller.listener.names': 'CONTROLLER',
        ...this.#properties,
      }),
      configRules: testConfigRules,
      clock,
      random,
      events,
      append: (epoch, records) => this.#append(epoch, records),
      quorum: this.quorum,
      ...options,
    })
  }

  activate(): void {
    this.controller.activate(this.epoch, this.replayed())
    if (this.isCommitting) this.commit()
  }

  /** Starts a new epoch on the same node, from the contents of the log. */
  failOver(): void {
    this.controller.resign()
    this.epoch += 1
    this.activate()
  }

  commit(): void {
    this.controller.onCommitted(this.lastOffset)
  }

  get lastOffset(): number {
    return this.log.at(-1)?.offset ?? -1
  }

  get image(): MetadataImage {
    return present(this.controller.image, 'the image of the active controller')
  }

  /** Builds an image by replaying the log from the start. */
  replayed(): MetadataImage {
    const image = new MetadataImage()
    for (const { record, offset, epoch } of this.log) image.apply(record, offset, epoch)
    return image
  }

  partition(topic: string, index = 0): PartitionState {
    return present(this.image.partition(topic, index), `${topic}-${index}`)
  }

  kinds(): string[] {
    return this.events.map((event) => event.kind)
  }

  register(
    brokerId: number,
    given: Input<BrokerRegistrationRequest> = {},
  ): Input<BrokerRegistrationResponse> {
    const request = fullRequest(brokerRegistrationApi, 4, registrationOf(brokerId, given))
    return responseOf<BrokerRegistrationResponse>((respond) => {
      this.controller.registerBroker(request, respond)
    })
  }

  heartbeat(
    brokerId: number,
    given: Input<BrokerHeartbeatRequest> = {},
  ): Input<BrokerHeartbeatResponse> {
    const request = fullRequest(brokerHeartbeatApi, 2, {
      brokerId,
      brokerEpoch: this.controller.image?.brokers.get(brokerId)?.epoch,
      currentMetadataOffset: this.lastOffset,
      ...given,
    })
    return responseOf<BrokerHeartbeatResponse>((respond) => {
      this.controller.heartbeat(request, respond)
    })
  }

  /** Registers and unfences brokers. */
  start(...brokerIds: number[]): void {
    for (const id of brokerIds) {
      const { errorCode } = this.register(id)
      assert(errorCode === ErrorCode.NONE, `broker ${id} is registered`)
      assert(this.heartbeat(id).isFenced === false, `broker ${id} is unfenced`)
    }
  }

  /** Expires the sessions of these brokers while the others keep sending heartbeats. */
  expire(...brokerIds: number[]): void {
    const others = [...this.image.brokers.keys()].filter((id) => !brokerIds.includes(id))
    for (let step = 0; step < 5; step += 1) {
      for (const id of others) {
        if (this.image.brokers.get(id)?.isFenced === false) this.heartbeat(id)
      }
      this.world.runFor(2000)
    }
  }

  createTopics(
    given: Input<CreateTopicsRequest>,
    version = 7,
  ): NonNullable<Input<CreateTopicsResponse>['topics']> {
    const request = fullRequest(createTopicsApi, version, given)
    const reply = responseOf<CreateTopicsResponse>((respond) => {
      this.controller.createTopics(request, respond)
    })
    return present(reply.topics, 'the topics of the response')
  }

  /** Creates one topic with the given replicas of each partition. */
  createTopic(name: string, ...replicas: number[][]): Uuid {
    const assignments = replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }))
    const [result] = this.createTopics({
      topics: [{ name, numPartitions: -1, replicationFactor: -1, assignments }],
    })
    assert(result?.errorCode === ErrorCode.NONE, `${name} is created: ${result?.errorMessage}`)
    return present(result.topicId, 'topic id')
  }

  deleteTopics(
    given: Input<DeleteTopicsRequest>,
    version = 6,
  ): NonNullable<Input<DeleteTopicsResponse>['responses']> {
    const request = fullRequest(deleteTopicsApi, version, given)
    const reply = responseOf<DeleteTopicsResponse>((respond) => {
      this.controller.deleteTopics(version, request, respond)
    })
    return present(reply.responses, 'the responses')
  }

  alterPartition(given: Input<AlterPartitionRequest>, version = 3): Input<AlterPartitionResponse> {
    const request = fullRequest(alterPartitionApi, version, given)
    return responseOf<AlterPartitionResponse>((respond) => {
      this.controller.alterPartition(version, request, respond)
    })
  }

  allocateProducerIds(brokerId: number): Input<AllocateProducerIdsResponse> {
    const brokerEpoch = this.image.brokers.get(brokerId)?.epoch ?? -1
    return responseOf<AllocateProducerIdsResponse>((respond) => {
      this.controller.allocateProducerIds({ brokerId, brokerEpoch }, respond)
    })
  }

  #append(epoch: number, records: readonly MetadataRecord[]): number {
    if (this.isDeposed || epoch !== this.epoch) throw new KafketteError('NOT_LEADER', 'deposed')
    if (this.appendError !== null) throw this.appendError
    assert(records.length > 0 && records.length <= MAX_RECORDS_PER_BATCH, 'a batch of legal size')
    this.batches.push(records)
    for (const record of records) this.log.push({ record, offset: this.lastOffset + 1, epoch })
    if (this.isCommitting) this.commit()
    return this.lastOffset
  }
}

/** The quorum as the controller sees it. Tests set its level, and whether it can be upgraded. */
class TestQuorum {
  kraftVersion = 0
  canUpgradeKRaftVersion = true
  readonly #world: ControlWorld

  constructor(world: ControlWorld) {
    this.#world = world
  }

  get logEndOffset(): number {
    return this.#world.lastOffset + 1
  }

  upgradeKRaftVersion(): void {
    this.kraftVersion = 1
  }
}

/** The contents of an image as plain data, for comparison. */
export function contentOf(image: MetadataImage): unknown {
  const topics = [...image.topicsById.values()].map(({ id, name, partitions }) => {
    assert(image.topicsByName.get(name)?.id === id, `${name} is found by name and by id`)
    return { id, name, partitions: [...partitions.values()] }
  })
  const configs = [...image.configs.resources()].map((resource) => ({
    resource,
    values: image.configs.of(resource.resourceType, resource.resourceName),
  }))
  const { brokers, controllers, features, nextProducerId, lastOffset, lastEpoch } = image
  return {
    topics,
    configs,
    clientQuotas: [...image.clientQuotas.all()],
    credentials: [...image.scram.users()].map((user) => [user, image.scram.of(user)]),
    brokers,
    controllers,
    features,
    nextProducerId,
    lastOffset,
    lastEpoch,
  }
}

/** Encodes and decodes a request at this version, as a handler would receive it. */
export function fullRequest<Req, Res>(api: Api<Req, Res>, version: number, given: Input<Req>): Req {
  return decodeFromBuffer(api.request, version, encodeToBuffer(api.request, version, given))
}

/** Returns the response of an operation that responds synchronously. */
export function responseOf<Response>(
  sendRequest: (respond: (response: Input<Response>) => void) => void,
): Input<Response> {
  const responses: Input<Response>[] = []
  sendRequest((reply) => responses.push(reply))
  assert(responses.length === 1, `${responses.length} responses, expected 1`)
  return present(responses[0], 'response')
}

function registrationOf(
  brokerId: number,
  given: Input<BrokerRegistrationRequest>,
): Input<BrokerRegistrationRequest> {
  return {
    brokerId,
    clusterId: CLUSTER_ID,
    incarnationId: uuidOf(0x1c, brokerId),
    listeners: [{ name: 'PLAINTEXT', host: `broker-${brokerId}`, port: 9092, securityProtocol: 0 }],
    features: [{ name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 33 }],
    rack: null,
    logDirs: [directoryOf(brokerId)],
    ...given,
  }
}
