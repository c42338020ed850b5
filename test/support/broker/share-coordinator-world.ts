import {
  DEFAULT_SHARE_COORDINATOR_CONFIG,
  type ShareCoordinatorConfig,
} from '../../../broker/share-coordinator/share-coordinator-config.ts'
import { ShareCoordinator } from '../../../broker/share-coordinator/share-coordinator.ts'
import { dumpOfShareReplay, dumpOfShares } from '../../../broker/share-coordinator/share-dump.ts'
import type { ShareShard } from '../../../broker/share-coordinator/share-shard.ts'
import type { ShareState } from '../../../broker/share-coordinator/share-state.ts'
import { assert, present } from '../../../src/base/assert.ts'
import { SimWorld } from '../../../src/sim/sim-world.ts'
import { errorName } from '../../../src/wire/error-codes.ts'
import type { ReadShareGroupStateResponse } from '../../../src/wire/messages/84-read-share-group-state.ts'
import type { PartitionData as WrittenState } from '../../../src/wire/messages/85-write-share-group-state.ts'
import type { ReadShareGroupStateSummaryResponse } from '../../../src/wire/messages/87-read-share-group-state-summary.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { sharePartitionKey } from '../../../src/wire/share-state.ts'
import { MemoryCoordinatorLog } from './memory-coordinator-log.ts'

export const TOPIC_ID = 'Zm9vZm9vZm9vZm9vZm9vZg'
const GROUP = 'g'
const HOSTED = 0

/** Parses batches such as `0-4:2x1 5-9:0x1`: offsets, delivery state and delivery count. */
export function batchesOf(text: string) {
  return text.split(' ').flatMap((part) => {
    const match = /^(\d+)-(\d+):(\d)x(\d+)$/.exec(part)
    if (match === null) return []
    const [firstOffset = 0, lastOffset = 0, deliveryState = 0, deliveryCount = 0] = match
      .slice(1)
      .map(Number)
    return [{ firstOffset, lastOffset, deliveryState, deliveryCount }]
  })
}

export function textOf(batches: ReturnType<typeof batchesOf>): string {
  return batches
    .map((b) => `${b.firstOffset}-${b.lastOffset}:${b.deliveryState}x${b.deliveryCount}`)
    .join(' ')
}

/** A share coordinator with a log that survives failovers. The topic has partitions 0 to 3. */
export class ShareCoordinatorWorld {
  readonly world: SimWorld
  readonly log: MemoryCoordinatorLog
  readonly config: ShareCoordinatorConfig
  readonly pruned: number[] = []
  hasTopic = true
  coordinator: ShareCoordinator
  leaderEpoch = 1

  constructor(config: Partial<ShareCoordinatorConfig> = {}, seed = 1) {
    this.world = new SimWorld({ seed })
    this.config = { ...DEFAULT_SHARE_COORDINATOR_CONFIG, ...config }
    this.log = new MemoryCoordinatorLog(this.world.node('c1').ports.clock)
    this.coordinator = this.#elect()
  }

  get shard(): ShareShard {
    return present(this.coordinator.shardOf(HOSTED), 'an active shard')
  }

  state(partition = 0): ShareState | undefined {
    return this.shard.entries.get(sharePartitionKey(GROUP, TOPIC_ID, partition))?.state
  }

  initialize(stateEpoch = 1, startOffset = -1, partition = 0): string[] {
    const reported: string[] = []
    this.coordinator.initializeState(
      {
        groupId: GROUP,
        topics: [{ topicId: TOPIC_ID, partitions: [{ partition, stateEpoch, startOffset }] }],
      },
      (response) => reported.push(errorOf(response)),
    )
    return reported
  }

  write(batches: string, changes: Partial<WrittenState> = {}): string[] {
    const reported: string[] = []
    const partition = {
      partition: 0,
      stateEpoch: 1,
      leaderEpoch: 0,
      startOffset: -1,
      deliveryCompleteCount: 0,
      stateBatches: batchesOf(batches),
      ...changes,
    }
    this.coordinator.writeState(
      { groupId: GROUP, topics: [{ topicId: TOPIC_ID, partitions: [partition] }] },
      (response) => reported.push(errorOf(response)),
    )
    return reported
  }

  /** `ERROR`, or `STATE-EPOCH from START: BATCHES`. */
  read(leaderEpoch = 0, partition = 0): string[] {
    const reported: string[] = []
    this.coordinator.readState(
      {
        groupId: GROUP,
        topics: [{ topicId: TOPIC_ID, partitions: [{ partition, leaderEpoch }] }],
      },
      (response) => {
        const error = errorOf(response)
        const result = (response as ReadShareGroupStateResponse).results[0]?.partitions[0]
        const { stateEpoch, startOffset, stateBatches } = present(result, 'a result')
        const text = `${stateEpoch} from ${startOffset}: ${textOf(stateBatches)}`.trimEnd()
        reported.push(error === 'NONE' ? text : error)
      },
    )
    return reported
  }

  summary(partition = 0): ReadShareGroupStateSummaryResponse['results'][0]['partitions'][0] {
    const responses: Input<ReadShareGroupStateSummaryResponse>[] = []
    const requested = { partition, leaderEpoch: -1 }
    this.coordinator.readStateSummary(
      { groupId: GROUP, topics: [{ topicId: TOPIC_ID, partitions: [requested] }] },
      (response) => responses.push(response),
    )
    const [response] = responses as ReadShareGroupStateSummaryResponse[]
    return present(response?.results[0]?.partitions[0], 'a result')
  }

  delete(partition = 0): string[] {
    const reported: string[] = []
    this.coordinator.deleteState(
      { groupId: GROUP, topics: [{ topicId: TOPIC_ID, partitions: [{ partition }] }] },
      (response) => reported.push(errorOf(response)),
    )
    return reported
  }

  /** Moves the coordinator to another broker and notifies the old one. */
  failOver(losesTail = false): void {
    const old = this.coordinator
    this.leaderEpoch += 1
    this.log.elect(HOSTED, this.leaderEpoch, losesTail)
    old.onResigned(HOSTED)
    assert(old.openCount === 0, 'a coordinator that resigned has no pending requests')
    old.close()
    this.coordinator = this.#elect()
  }

  dump(): string {
    return dumpOfShares(this.shard)
  }

  replayedDump(): string {
    const read = (offset: number): Buffer => this.log.read(HOSTED, offset, 1000)
    const from = this.log.logStartOffset(HOSTED)
    return dumpOfShareReplay(read, from, this.log.logEndOffset(HOSTED))
  }

  #elect(): ShareCoordinator {
    const { clock, random, events } = this.world.node(`c${this.leaderEpoch}`).ports
    const coordinator = new ShareCoordinator({
      log: this.log,
      clock,
      random,
      events,
      config: this.config,
      partitionCount: () => 1,
      hasPartition: (topicId, partition) => this.hasTopic && topicId === TOPIC_ID && partition < 4,
      prune: (partition, offset) => {
        this.pruned.push(offset)
        this.log.deleteUpTo(partition, offset)
      },
    })
    coordinator.onElected(HOSTED, this.leaderEpoch)
    this.world.runFor(1)
    return coordinator
  }
}

/** The error code and message of the only partition in the response. */
function errorOf(response: {
  readonly results?: readonly {
    readonly partitions?: readonly {
      readonly errorCode?: number
      readonly errorMessage?: string | null
    }[]
  }[]
}): string {
  const result = present(response.results?.[0]?.partitions?.[0], 'a result')
  const name = errorName(result.errorCode ?? 0)
  assert((name === 'NONE') === (result.errorMessage === null), 'errors have a text')
  return name
}
