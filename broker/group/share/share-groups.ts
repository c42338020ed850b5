import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { NO_OUTCOME, type CoordinatorResult } from '../../coordinator/outcome.ts'
import type { GroupKind, ShardContext } from '../group.ts'
import { assignmentOf } from '../modern/assignment.ts'
import { shareSessionTimer } from '../modern/member-timers.ts'
import { replayOf } from '../records.ts'
import { statePartitionsOf, NO_STATE_PARTITIONS } from './state-partition-metadata.ts'
import { newMember, ShareGroup, type ShareMember } from './share-group.ts'
import {
  handleHeartbeat,
  errorOf,
  leave,
  type HeartbeatResult,
  type ShareHeartbeat,
} from './share-heartbeat.ts'
import { ShareGroupStates } from './share-group-states.ts'
import {
  STATE_PARTITIONS,
  CURRENT,
  GROUP_EPOCH,
  MEMBER,
  TARGET,
  TARGET_EPOCH,
} from './share-records.ts'

const LEFT_EPOCH = -1

/** Manages the share groups of one shard: record replay, heartbeats and session timeouts. */
export class ShareGroups implements GroupKind {
  readonly replays: GroupKind['replays']
  readonly states: ShareGroupStates
  readonly #context: ShardContext

  constructor(context: ShardContext) {
    this.#context = context
    this.states = new ShareGroupStates(context)
    this.replays = new Map([
      replayOf(GROUP_EPOCH, ({ groupId }, value) => {
        if (value === null) this.#drop(groupId)
        else {
          const group = this.#getOrCreate(groupId)
          group.groupEpoch = value.epoch
          group.metadataHash = value.metadataHash
        }
      }),
      replayOf(MEMBER, ({ groupId, memberId }, value) => {
        if (value === null) return this.find(groupId)?.dropMember(memberId)
        const { subscribedTopicNames, ...rest } = value
        this.#change(groupId, memberId, {
          ...rest,
          subscribedTopicNames: new Set(subscribedTopicNames),
        })
      }),
      replayOf(TARGET_EPOCH, ({ groupId }, value) => {
        if (value === null) this.find(groupId)?.dropTargetEpoch()
        else
          this.#getOrCreate(groupId).putTargetEpoch(
            value.assignmentEpoch,
            value.assignmentTimestamp,
          )
      }),
      replayOf(TARGET, ({ groupId, memberId }, value) => {
        if (value === null) this.find(groupId)?.dropTarget(memberId)
        else this.#getOrCreate(groupId).putTarget(memberId, assignmentOf(value.topicPartitions))
      }),
      replayOf(CURRENT, ({ groupId, memberId }, value) => {
        if (value === null) {
          if (this.find(groupId)?.members.has(memberId) !== true) return
          const epochs = { memberEpoch: LEFT_EPOCH, previousMemberEpoch: LEFT_EPOCH }
          this.#change(groupId, memberId, { ...epochs, assigned: new Map() })
          return
        }
        const { memberEpoch, previousMemberEpoch, assignedPartitions } = value
        const assigned = assignmentOf(assignedPartitions)
        this.#change(groupId, memberId, { memberEpoch, previousMemberEpoch, assigned })
      }),
      replayOf(STATE_PARTITIONS, ({ groupId }, value) => {
        const group = value === null ? this.find(groupId) : this.#getOrCreate(groupId)
        if (group === null) return
        const nowMs = this.#context.clock.wallMs()
        group.statePartitions =
          value === null ? NO_STATE_PARTITIONS : statePartitionsOf(value, nowMs)
      }),
    ])
  }

  /** Null if the group does not exist or has another type. */
  find(groupId: string): ShareGroup | null {
    const group = this.#context.groups.get(groupId)
    return group instanceof ShareGroup ? group : null
  }

  /** Every member gets a full session timeout after loading. */
  onLoaded(): CoordinatorResult<never> {
    for (const group of this.#context.groups.values()) {
      if (!(group instanceof ShareGroup)) continue
      for (const memberId of group.memberIds) this.#watchSession(group.groupId, memberId)
    }
    return NO_OUTCOME
  }

  heartbeat(request: ShareHeartbeat): CoordinatorResult<HeartbeatResult> {
    const { groupId, memberId } = request
    const known = this.#context.groups.get(groupId)
    const isOther = known !== undefined && !(known instanceof ShareGroup)
    if (isOther) {
      const text = `Group ${groupId} is not a share group.`
      return { records: [], response: errorOf(ErrorCode.GROUP_ID_NOT_FOUND, text) }
    }
    const group = this.find(groupId)
    if (group === null && request.memberEpoch !== 0) {
      const text =
        request.memberEpoch < 0
          ? `Group ${groupId} not found.`
          : `Share group ${groupId} not found.`
      return { records: [], response: errorOf(ErrorCode.GROUP_ID_NOT_FOUND, text) }
    }
    const present = group ?? new ShareGroup(groupId)
    const isLeaving = request.memberEpoch < 0
    const { records, response } = isLeaving
      ? leave(this.#context, present, request)
      : handleHeartbeat(this.#context, present, request)
    if (response.error !== null) return { records: [], response }
    const onAppended = (): void => {
      if (isLeaving) this.#context.timers.cancel(shareSessionTimer(groupId, memberId))
      else this.#watchSession(groupId, memberId)
      if (records.length > 0) this.#emitState(groupId)
    }
    return { records, response, onAppended }
  }

  #watchSession(groupId: string, memberId: string): void {
    const { timers, settingOf } = this.#context
    const timeoutMs = settingOf(groupId, 'share.session.timeout.ms')
    timers.schedule(shareSessionTimer(groupId, memberId), timeoutMs, () => {
      const group = this.find(groupId)
      if (group?.members.has(memberId) !== true) return NO_OUTCOME
      const { records } = leave(this.#context, group, { groupId, memberId, memberEpoch: -1 })
      return { records, onAppended: () => this.#emitState(groupId) }
    })
  }

  #getOrCreate(groupId: string): ShareGroup {
    const known = this.find(groupId)
    if (known !== null) return known
    const group = new ShareGroup(groupId)
    this.#context.groups.set(groupId, group)
    return group
  }

  #drop(groupId: string): void {
    if (this.find(groupId) !== null) this.#context.groups.delete(groupId)
  }

  #change(groupId: string, memberId: string, changes: Partial<ShareMember>): void {
    const group = this.#getOrCreate(groupId)
    group.putMember({ ...(group.members.get(memberId) ?? newMember(memberId)), ...changes })
  }

  #emitState(groupId: string): void {
    const group = this.find(groupId)
    if (group === null) return
    const { state, generation, members } = group
    const fields = { group: groupId, state, generation, members: members.size }
    this.#context.events.emit('group.state-changed', fields)
  }
}
