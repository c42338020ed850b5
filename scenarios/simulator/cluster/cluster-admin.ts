import type { ReplicaAssignment } from '../../../failures/faults/index.ts'
import { firstError, type ErrorResult } from '../../../src/client/kafka-error.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { createTopicsApi } from '../../../src/wire/messages/19-create-topics.ts'
import { deleteTopicsApi } from '../../../src/wire/messages/20-delete-topics.ts'
import { createPartitionsApi } from '../../../src/wire/messages/37-create-partitions.ts'
import { electLeadersApi } from '../../../src/wire/messages/43-elect-leaders.ts'
import { alterPartitionReassignmentsApi } from '../../../src/wire/messages/45-alter-partition-reassignments.ts'
import { incrementalAlterConfigsApi } from '../../../src/wire/messages/44-incremental-alter-configs.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import type { Address } from '../../../src/ports/network.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import type { TopicPlan } from '../plan/plan.ts'
import { ClientLink } from '../workload/client-link.ts'

const REQUEST_TIMEOUT_MS = 3000
const RETRY_MS = 100
const TOPIC_RESOURCE = 2
const SET = 0
const DELETE = 1
const PREFERRED = 0
const UNCLEAN = 1

/** `replicas` has the broker IDs for each partition. */
export type NewTopic =
  | TopicPlan
  | (Pick<TopicPlan, 'name' | 'configs'> & { readonly replicas: readonly (readonly number[])[] })

export type AdminDone = (error: Error | null) => void

/** A callback-based admin client. Operations are not retried unless stated. */
export class ClusterAdmin {
  readonly #link: ClientLink

  constructor(ports: NodePorts, bootstrap: readonly Address[]) {
    this.#link = new ClientLink({
      clientId: 'harness',
      ports,
      bootstrap,
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      topics: [],
    })
  }

  /** Retries until the topic exists. */
  ensureTopic(topic: NewTopic, done: () => void): void {
    this.createTopic(topic, (error) => {
      if (error === null || isCode(error, ErrorCode.TOPIC_ALREADY_EXISTS)) return done()
      this.#link.after(RETRY_MS, 'admin.create', () => this.ensureTopic(topic, done))
    })
  }

  createTopic(topic: NewTopic, done: AdminDone): void {
    const isAssigned = 'replicas' in topic
    const assignments = (isAssigned ? topic.replicas : []).map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds: [...brokerIds],
    }))
    const body = {
      topics: [
        {
          name: topic.name,
          numPartitions: isAssigned ? -1 : topic.partitions,
          replicationFactor: isAssigned ? -1 : topic.replicationFactor,
          assignments,
          configs: Object.entries(topic.configs).map(([name, value]) => ({ name, value })),
        },
      ],
      timeoutMs: REQUEST_TIMEOUT_MS,
      validateOnly: false,
    }
    this.#request(
      createTopicsApi,
      () => body,
      (response) => response.topics,
      done,
    )
  }

  deleteTopic(name: string, done: AdminDone): void {
    this.#request(
      deleteTopicsApi,
      (version) => ({
        ...(version >= 6 ? { topics: [{ name }] } : { topicNames: [name] }),
        timeoutMs: REQUEST_TIMEOUT_MS,
      }),
      (response) => response.responses,
      done,
    )
  }

  createPartitions(name: string, count: number, done: AdminDone): void {
    const body = {
      topics: [{ name, count, assignments: null }],
      timeoutMs: REQUEST_TIMEOUT_MS,
      validateOnly: false,
    }
    this.#request(
      createPartitionsApi,
      () => body,
      (response) => response.results,
      done,
    )
  }

  /** Fails with the error of the first rejected partition. */
  reassign(wanted: readonly ReplicaAssignment[], done: AdminDone): void {
    const topics = wanted.map(({ topic, partition, replicas }) => ({
      name: topic,
      partitions: [{ partitionIndex: partition, replicas: [...replicas] }],
    }))
    this.#request(
      alterPartitionReassignmentsApi,
      () => ({ timeoutMs: REQUEST_TIMEOUT_MS, topics }),
      (response) => [response, ...response.responses.flatMap(({ partitions }) => partitions)],
      done,
    )
  }

  /** A null value deletes the setting. */
  alterTopic(topic: string, name: string, value: string | null, done: AdminDone): void {
    const configs = [{ name, configOperation: value === null ? DELETE : SET, value }]
    const body = {
      resources: [{ resourceType: TOPIC_RESOURCE, resourceName: topic, configs }],
      validateOnly: false,
    }
    this.#request(
      incrementalAlterConfigsApi,
      () => body,
      (response) => response.responses,
      done,
    )
  }

  electPreferred(done: AdminDone): void {
    this.#elect(PREFERRED, null, done)
  }

  electUnclean(partitions: readonly ReplicaAssignment[], done: AdminDone): void {
    this.#elect(UNCLEAN, partitions, done)
  }

  after(delayMs: number, fn: () => void): void {
    this.#link.after(delayMs, 'admin.later', fn)
  }

  close(): void {
    this.#link.close()
  }

  #elect(electionType: number, wanted: readonly ReplicaAssignment[] | null, done: AdminDone): void {
    const topicPartitions =
      wanted?.map(({ topic, partition }) => ({ topic, partitions: [partition] })) ?? null
    this.#request(
      electLeadersApi,
      () => ({ electionType, topicPartitions, timeoutMs: REQUEST_TIMEOUT_MS }),
      (response) => [response],
      done,
    )
  }

  #request<Req, Res>(
    api: Api<Req, Res>,
    body: (version: number) => Input<Req>,
    resultsOf: (response: Res) => readonly ErrorResult[],
    done: AdminDone,
  ): void {
    const call = { api, timeoutMs: REQUEST_TIMEOUT_MS, body }
    this.#link.request('any', 'main', call, (error, response) => {
      if (error !== null || response === null) return done(error)
      const rejected = resultsOf(response).filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
      done(firstError(rejected.slice(0, 1)))
    })
  }
}

function isCode(error: Error, code: number): boolean {
  return 'errorCode' in error && error.errorCode === code
}
