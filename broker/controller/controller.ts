import type { AclBinding, AclFilter } from '../../src/base/acl.ts'
import { assert } from '../../src/base/assert.ts'
import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { RequestOf, ResponseOf } from '../../src/wire/request.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { UserScramCredentialRecord } from '../../src/wire/records/metadata.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { createAcls, deleteAcls } from './acl-changes.ts'
import { ActiveController, type AppendRecords, type ElectionCounters } from './active-controller.ts'
import { alterPartition } from './alter-partition.ts'
import { heartbeat } from './broker-heartbeat.ts'
import { registerBroker, unregisterBroker } from './broker-registration.ts'
import {
  alterConfigs,
  incrementalAlterConfigs,
  alterConfigsErrorResponse,
} from './config-changes.ts'
import type { ControlContext } from './control-context.ts'
import { registerController, unregisterController } from './controller-registration.ts'
import { assignReplicasToDirs } from './directory-assignment.ts'
import { updateFeatures } from './feature-changes.ts'
import { electLeaders, electLeadersErrorResponse } from './leader-election.ts'
import { apiError, type ControllerResult, type MutationQuota } from './controller-result.ts'
import { createPartitions, createPartitionsErrorResponse } from './partition-creation.ts'
import { allocateProducerIds } from './producer-ids.ts'
import { alterClientQuotas, alterQuotasErrorResponse } from './quota-changes.ts'
import { alterPartitionReassignments, listPartitionReassignments } from './reassignment.ts'
import { alterUserScramCredentials, alterScramErrorResponse } from './scram-changes.ts'
import { createTopics, createTopicsErrorResponse } from './topic-creation.ts'
import { deleteTopics, deleteTopicsErrorResponse } from './topic-deletion.ts'
import {
  commitZooKeeperOffsets,
  fetchZooKeeperOffsets,
  mapCommit,
  mapFetch,
} from './zookeeper-offsets.ts'

export interface ControllerOptions extends Omit<ControlContext, 'image'> {
  readonly clock: Clock
  readonly events: EventSink
  /** `Raft.append`. */
  readonly append: AppendRecords
  /** The initial feature levels of a new cluster. metadata.version has a default. */
  readonly features?: ReadonlyMap<string, number>
  /** The initial SCRAM credentials of a new cluster. */
  readonly credentials?: readonly UserScramCredentialRecord[]
}

/** Called once with the response, possibly synchronously. */
export type RespondFromController<Response> = (response: Input<Response>) => void

/**
 * The cluster controller (KIP-631). It is active only on the leader of the metadata quorum.
 *
 * An operation reads the image, appends its records and replays them immediately. Its response is
 * deferred until the log is committed up to that point, even if it wrote nothing, so a response
 * never reveals state that a later controller might not have. An inactive controller responds with
 * NOT_CONTROLLER.
 */
export class Controller {
  readonly elections: ElectionCounters = { elections: 0, uncleanElections: 0 }
  readonly #options: ControllerOptions
  #active: ActiveController | null = null

  constructor(options: ControllerOptions) {
    this.#options = options
  }

  get isActive(): boolean {
    return this.#active !== null
  }

  /** The active controller's image, including uncommitted records; otherwise null. Read-only. */
  get image(): MetadataImage | null {
    return this.#active?.context.image ?? null
  }

  /**
   * Activates the controller and synchronously appends the first batch of `epoch`. The controller
   * takes ownership of `image`, which must contain all earlier records.
   */
  activate(epoch: LeaderEpoch, image: MetadataImage): void {
    assert(this.#active === null, 'The controller is already active')
    const { events, clock, append, nodeId, features = new Map(), credentials = [] } = this.#options
    const active = new ActiveController({
      epoch,
      context: { ...this.#options, image },
      clock,
      events,
      counters: this.elections,
      append,
      features,
      credentials,
    })
    this.#active = active
    if (!active.start()) {
      this.#active = null
      return
    }
    events.emit('controller.activated', { controller: nodeId, epoch })
  }

  /** Fails deferred responses with NOT_CONTROLLER and drops the image. Safe when inactive. */
  resign(): void {
    const active = this.#active
    if (active === null) return
    this.#active = null
    active.stop()
    this.#options.events.emit('controller.resigned', { controller: this.#options.nodeId })
  }

  /** The metadata log is committed up to and including `lastOffset`. */
  onCommitted(lastOffset: Offset): void {
    this.#active?.onCommitted(lastOffset)
  }

  /** Fences a broker that is known to have exited. Does nothing when inactive. */
  expireSession(id: number): void {
    this.#active?.expireSession(id)
  }

  registerBroker(
    request: RequestOf<'BrokerRegistration'>,
    respond: RespondFromController<ResponseOf<'BrokerRegistration'>>,
  ): void {
    this.#perform(
      ({ context, sessions, nextOffset }) => registerBroker(context, sessions, request, nextOffset),
      (errorCode) => ({ errorCode }),
      respond,
    )
  }

  heartbeat(
    request: RequestOf<'BrokerHeartbeat'>,
    respond: RespondFromController<ResponseOf<'BrokerHeartbeat'>>,
  ): void {
    this.#perform(
      ({ context, sessions }) => heartbeat(context, sessions, request),
      (errorCode) => ({ errorCode }),
      respond,
    )
  }

  unregisterBroker(
    request: RequestOf<'UnregisterBroker'>,
    respond: RespondFromController<ResponseOf<'UnregisterBroker'>>,
  ): void {
    this.#perform(
      ({ context, sessions }) => unregisterBroker(context, sessions, request),
      (errorCode) => apiError(errorCode),
      respond,
    )
  }

  createTopics(
    request: RequestOf<'CreateTopics'>,
    respond: RespondFromController<ResponseOf<'CreateTopics'>>,
    quota?: MutationQuota,
  ): void {
    this.#perform(
      ({ context }) => createTopics(context, request, quota),
      (errorCode) => createTopicsErrorResponse(request, apiError(errorCode)),
      respond,
    )
  }

  deleteTopics(
    version: number,
    request: RequestOf<'DeleteTopics'>,
    respond: RespondFromController<ResponseOf<'DeleteTopics'>>,
    quota?: MutationQuota,
  ): void {
    this.#perform(
      ({ context }) => deleteTopics(context, version, request, quota),
      (errorCode) => deleteTopicsErrorResponse(request, apiError(errorCode)),
      respond,
    )
  }

  createPartitions(
    request: RequestOf<'CreatePartitions'>,
    respond: RespondFromController<ResponseOf<'CreatePartitions'>>,
    quota?: MutationQuota,
  ): void {
    this.#perform(
      ({ context }) => createPartitions(context, request, quota),
      (errorCode) => createPartitionsErrorResponse(request, apiError(errorCode)),
      respond,
    )
  }

  incrementalAlterConfigs(
    request: RequestOf<'IncrementalAlterConfigs'>,
    respond: RespondFromController<ResponseOf<'IncrementalAlterConfigs'>>,
    isDirect = false,
  ): void {
    this.#perform(
      ({ context }) => incrementalAlterConfigs(context, request, isDirect),
      (errorCode) => alterConfigsErrorResponse(request, apiError(errorCode)),
      respond,
    )
  }

  commitZooKeeperOffsets(
    request: RequestOf<'OffsetCommit'>,
    metadataMaxBytes: number,
    respond: RespondFromController<ResponseOf<'OffsetCommit'>>,
  ): void {
    this.#perform(
      ({ context }) => commitZooKeeperOffsets(context.image, request, metadataMaxBytes),
      (errorCode) => mapCommit(request, () => errorCode),
      respond,
    )
  }

  fetchZooKeeperOffsets(
    request: RequestOf<'OffsetFetch'>,
    respond: RespondFromController<ResponseOf<'OffsetFetch'>>,
  ): void {
    this.#perform(
      ({ context }) => ({ records: [], response: fetchZooKeeperOffsets(context.image, request) }),
      (errorCode) => mapFetch(request, () => ({ errorCode })),
      respond,
    )
  }

  alterConfigs(
    request: RequestOf<'AlterConfigs'>,
    respond: RespondFromController<ResponseOf<'AlterConfigs'>>,
    isDirect = false,
  ): void {
    this.#perform(
      ({ context }) => alterConfigs(context, request, isDirect),
      (errorCode) => alterConfigsErrorResponse(request, apiError(errorCode)),
      respond,
    )
  }

  electLeaders(
    version: number,
    request: RequestOf<'ElectLeaders'>,
    respond: RespondFromController<ResponseOf<'ElectLeaders'>>,
  ): void {
    this.#perform(
      ({ context }) => electLeaders(context, version, request),
      (errorCode) => electLeadersErrorResponse(version, request, apiError(errorCode)),
      respond,
    )
  }

  alterPartition(
    version: number,
    request: RequestOf<'AlterPartition'>,
    respond: RespondFromController<ResponseOf<'AlterPartition'>>,
  ): void {
    this.#perform(
      ({ context }) => alterPartition(context, version, request),
      (errorCode) => ({ errorCode }),
      respond,
    )
  }

  assignReplicasToDirs(
    request: RequestOf<'AssignReplicasToDirs'>,
    respond: RespondFromController<ResponseOf<'AssignReplicasToDirs'>>,
  ): void {
    this.#perform(
      ({ context }) => assignReplicasToDirs(context, request),
      (errorCode) => ({ errorCode }),
      respond,
    )
  }

  alterPartitionReassignments(
    request: RequestOf<'AlterPartitionReassignments'>,
    respond: RespondFromController<ResponseOf<'AlterPartitionReassignments'>>,
  ): void {
    this.#perform(
      ({ context }) => alterPartitionReassignments(context, request),
      (errorCode) => apiError(errorCode),
      respond,
    )
  }

  listPartitionReassignments(
    request: RequestOf<'ListPartitionReassignments'>,
    respond: RespondFromController<ResponseOf<'ListPartitionReassignments'>>,
  ): void {
    this.#perform(
      ({ context }) => listPartitionReassignments(context, request),
      (errorCode) => apiError(errorCode),
      respond,
    )
  }

  updateFeatures(
    version: number,
    request: RequestOf<'UpdateFeatures'>,
    respond: RespondFromController<ResponseOf<'UpdateFeatures'>>,
  ): void {
    this.#perform(
      ({ context }) => updateFeatures(context, version, request),
      (errorCode) => apiError(errorCode),
      respond,
    )
  }

  alterClientQuotas(
    request: RequestOf<'AlterClientQuotas'>,
    respond: RespondFromController<ResponseOf<'AlterClientQuotas'>>,
  ): void {
    this.#perform(
      ({ context }) => alterClientQuotas(context, request),
      (errorCode) => alterQuotasErrorResponse(request, apiError(errorCode)),
      respond,
    )
  }

  alterUserScramCredentials(
    request: RequestOf<'AlterUserScramCredentials'>,
    respond: RespondFromController<ResponseOf<'AlterUserScramCredentials'>>,
  ): void {
    this.#perform(
      ({ context }) => alterUserScramCredentials(context, request),
      (errorCode) => alterScramErrorResponse(request, apiError(errorCode)),
      respond,
    )
  }

  createAcls(
    acls: readonly AclBinding[],
    respond: RespondFromController<ResponseOf<'CreateAcls'>>,
  ): void {
    this.#perform(
      ({ context }) => createAcls(context, acls),
      (errorCode) => ({ results: acls.map(() => apiError(errorCode)) }),
      respond,
    )
  }

  deleteAcls(
    filters: readonly AclFilter[],
    respond: RespondFromController<ResponseOf<'DeleteAcls'>>,
  ): void {
    this.#perform(
      ({ context }) => deleteAcls(context, filters),
      (errorCode) => ({ filterResults: filters.map(() => apiError(errorCode)) }),
      respond,
    )
  }

  registerController(
    request: RequestOf<'ControllerRegistration'>,
    respond: RespondFromController<ResponseOf<'ControllerRegistration'>>,
  ): void {
    this.#perform(
      ({ context }) => registerController(context, request),
      (errorCode) => apiError(errorCode),
      respond,
    )
  }

  unregisterController(
    request: RequestOf<'UnregisterController'>,
    respond: RespondFromController<ResponseOf<'UnregisterController'>>,
  ): void {
    this.#perform(
      ({ context }) => unregisterController(context, request),
      (errorCode) => apiError(errorCode),
      respond,
    )
  }

  allocateProducerIds(
    request: RequestOf<'AllocateProducerIds'>,
    respond: RespondFromController<ResponseOf<'AllocateProducerIds'>>,
  ): void {
    this.#perform(
      ({ context }) => allocateProducerIds(context, request),
      (errorCode) => ({ errorCode }),
      respond,
    )
  }

  #perform<Response>(
    operation: (active: ActiveController) => ControllerResult<Response>,
    errorResponse: (error: ErrorCode) => Input<Response>,
    respond: RespondFromController<Response>,
  ): void {
    if (this.#active === null) respond(errorResponse(ErrorCode.NOT_CONTROLLER))
    else this.#active.perform(operation, errorResponse, respond)
  }
}
