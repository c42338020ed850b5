import type { SharedRecordOperation } from '../history/operation.ts'
import { SharedOffsets } from '../history/shared-offsets.ts'
import { SHARE_DELIVERY_LIMIT } from '../plan/share-group-settings.ts'
import type { HistoryRule } from './history-rule.ts'

/** An accepted record is not redelivered, and no record exceeds the delivery limit. */
export const sharedOnce: HistoryRule = {
  invariant: 'no-redelivery',
  check(history, recorder) {
    if (!history.isDurable) return
    const accepted = new Set<string>()
    for (const { operation, atMs } of history.entriesOf('share-delivered', 'share-accepted')) {
      const name = nameOf(operation)
      if (operation.op === 'share-accepted') {
        if (operation.isUnknown !== true) accepted.add(name)
        continue
      }
      recorder.evaluated()
      const count = operation.deliveryCount ?? 1
      if (count > SHARE_DELIVERY_LIMIT) {
        recorder.violated(atMs, `${name} was delivered ${count} times, more than the limit`)
      }
      // A zombie leader may deliver from stale state.
      if (accepted.has(name) && history.seesNoZombies(atMs)) {
        recorder.violated(atMs, `${name} was accepted and then delivered again`)
      }
    }
  },
}

/** After healing, every record has been accepted or has reached the delivery limit. */
export const sharedAll: HistoryRule = {
  invariant: 'all-records-accepted',
  check(history, recorder) {
    if (!history.isDurable) return
    if (!history.evidence.isFinalReadComplete) return recorder.unknown()
    const settled = new SharedOffsets(SHARE_DELIVERY_LIMIT)
    for (const { operation } of history.entriesOf('share-delivered', 'share-accepted'))
      settled.note(operation)
    for (const { groupId: group, topic } of history.planInfo.shareGroups) {
      for (const partition of history.lastingPartitions()) {
        if (partition.topic !== topic) continue
        for (const [offset, { value }] of partition.finalLog) {
          const sender = history.sendOf.get(value)?.process
          if (sender === undefined || !history.planInfo.isWorkload(sender)) continue
          recorder.evaluated()
          if (settled.has(group, partition.name, offset)) continue
          recorder.violated(0, `${partition.name}@${offset} was never accepted by ${group}`)
        }
      }
    }
  },
}

function nameOf({ group, topic, partition, offset }: SharedRecordOperation): string {
  return `${topic}-${partition}@${offset} of ${group}`
}
