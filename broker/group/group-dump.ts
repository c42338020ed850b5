import type { Offset } from '../../src/base/ids.ts'
import { decodeCoordinatorValue } from '../../src/wire/coordinator-record.ts'
import { groupMetadataValue } from '../../src/wire/records/group-coordinator.ts'
import { idlePorts, replayLog, type ReadBatches } from '../coordinator/log-replay.ts'
import { ClassicGroup } from './classic-group.ts'
import { DEFAULT_GROUP_CONFIG } from './group-config.ts'
import { GroupShard } from './group-shard.ts'
import type { Member } from './member.ts'
import { ModernGroup } from './modern/modern-group.ts'
import { TopicHashes } from './modern/topic-hash.ts'
import type { CommittedOffset, TopicOffsets } from './offset-store.ts'
import type { CoordinatorContext } from './group.ts'
import type { TopicDirectory } from './topic-directory.ts'

/** Replay does not look up topics. */
const NO_TOPICS: TopicDirectory = {
  byName: () => null,
  byId: () => null,
  names: () => [],
  version: () => -1,
}
const WITHOUT_TOPICS: CoordinatorContext = {
  config: DEFAULT_GROUP_CONFIG,
  settingOf: () => 0,
  listSettingOf: () => [],
  topics: NO_TOPICS,
  hashes: new TopicHashes(NO_TOPICS),
}

/**
 * Canonical text of a shard's persistent state, one sorted line per group, member and offset. The
 * checker compares it with a replay of the log. Rebalances in progress, timers, pending joins and
 * heartbeats exist only in memory and are omitted.
 */
export function dumpOfGroups(shard: GroupShard): string {
  const { groups: values, offsets } = shard.persisted()
  const lines: string[] = []
  for (const groupId of sorted(shard.groups.keys())) {
    const group = shard.groups.get(groupId)
    if (group instanceof ModernGroup) lines.push(...group.dump())
    else lines.push(...groupLines(settledGroup(shard, groupId, values.get(groupId) ?? null)))
  }
  for (const groupId of sorted(offsets.keys())) {
    lines.push(...offsetLines(`offset ${text(groupId)}`, offsets.get(groupId)))
  }
  const pending = shard.offsetStore.pending().toSorted(([a], [b]) => a - b)
  for (const [producerId, byGroup] of pending) {
    for (const groupId of sorted(byGroup.keys())) {
      const head = `pending offset of producer ${producerId} ${text(groupId)}`
      lines.push(...offsetLines(head, byGroup.get(groupId)))
    }
  }
  return lines.map((line) => `${line}\n`).join('')
}

/** A Stable group matches its record. In any other state, the last record is used instead. */
function settledGroup(shard: GroupShard, groupId: string, value: Buffer | null): ClassicGroup {
  const live = shard.classicGroup(groupId)
  if (live?.state === 'Stable') return live
  const group = new ClassicGroup(groupId, () => undefined)
  if (value !== null) group.apply(decodeCoordinatorValue(groupMetadataValue, value))
  return group
}

function groupLines(group: ClassicGroup): readonly string[] {
  const { groupId, state, generation, protocolType, protocolName, leaderId, members } = group
  const fields = [protocolType, protocolName, leaderId].map(text).join(' ')
  const at = group.stateTimestampMs
  const head = `group ${text(groupId)} ${state} ${generation} ${fields} at ${at}`
  const ofMembers = sorted(members.keys()).flatMap((id) => {
    const member = members.get(id)
    return member === undefined ? [] : [memberLine(group, member)]
  })
  return [head, ...ofMembers]
}

function memberLine({ groupId, protocolName }: ClassicGroup, member: Member): string {
  const { memberId, groupInstanceId, clientId, clientHost, assignment } = member
  const names = [groupId, memberId, groupInstanceId, clientId, clientHost].map(text).join(' ')
  const timeouts = `${member.rebalanceTimeoutMs} ${member.sessionTimeoutMs}`
  const subscription = protocolName === null ? null : member.protocol(protocolName)
  const bytes = `${subscription?.metadata.toString('hex') ?? '-'} ${assignment.toString('hex')}`
  return `member ${names} ${timeouts} ${bytes}`
}

function offsetLines(head: string, topics: TopicOffsets | undefined): readonly string[] {
  return sorted(topics?.keys() ?? []).flatMap((topic) => {
    const partitions = [...(topics?.get(topic) ?? [])].toSorted(([a], [b]) => a - b)
    return partitions.map(
      ([partition, committed]) => `${head} ${text(topic)} ${partition} ${offsetText(committed)}`,
    )
  })
}

function offsetText(committed: CommittedOffset): string {
  const { offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs } = committed
  const times = `at ${commitTimestampMs} until ${expireTimestampMs}`
  const where = `${committed.topicId} record ${committed.recordOffset}`
  return `${offset} epoch ${leaderEpoch} ${text(metadata)} ${times} ${where}`
}

/** Quotes a name, so that names containing spaces are unambiguous. */
function text(value: string | null): string {
  return JSON.stringify(value)
}

function sorted(names: Iterable<string>): readonly string[] {
  return [...names].sort()
}

/** The dump of a fresh shard into which the records of [from, upTo) were replayed. */
export function dumpOfReplay(read: ReadBatches, from: Offset, upTo: Offset): string {
  const shard = new GroupShard(idlePorts(), WITHOUT_TOPICS)
  replayLog(shard, read, from, upTo)
  return dumpOfGroups(shard)
}
