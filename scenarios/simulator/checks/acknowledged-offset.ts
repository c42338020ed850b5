import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import type { Send } from './indexed-operations.ts'
import { isCommitted } from './partition-history.ts'

/**
 * An acknowledgement carries the record's actual offset, and a retry gets the original offset. With
 * acks=1 the position is not checked: the leader may lose the record and a retry may survive.
 */
export const acknowledgedOffset: HistoryRule = {
  invariant: 'acknowledged-offset-correct',
  check(history, recorder) {
    for (const send of history.sends) {
      if (send.kind !== 'ok' || send.operation.acks === 0) continue
      checkNumber(send, recorder)
      if (!history.isDurable || !history.isLasting(send.operation.topic)) continue
      if (send.operation.expects === 'duplicate') checkRetry(send, recorder)
      else checkPosition(history, send, recorder)
    }
  },
}

function checkNumber({ operation, offset, endedMs }: Send, recorder: CheckRecorder): void {
  recorder.evaluated()
  if (offset >= 0) return
  const { value, topic, partition } = operation
  recorder.violated(
    endedMs,
    `${value} was acknowledged by ${topic}-${partition} at offset ${offset}`,
  )
}

function checkRetry({ operation, offset, endedMs }: Send, recorder: CheckRecorder): void {
  const { value, topic, partition, originalOffset } = operation
  if (originalOffset === undefined) return
  recorder.evaluated()
  if (offset === originalOffset) return
  recorder.violated(
    endedMs,
    `${value} is at offset ${originalOffset} of ${topic}-${partition}; a retry was acknowledged at ${offset}`,
  )
}

/** A record that is missing altogether is left to the durability check. */
function checkPosition(history: HistoryIndex, send: Send, recorder: CheckRecorder): void {
  if (!isCommitted(send)) return
  const { value, topic, partition } = send.operation
  const log = history.partitions.get(`${topic}-${partition}`)
  const found = log?.finalOffsets.get(value)
  if (log === undefined || found === undefined) return
  recorder.evaluated()
  if (found === send.offset || log.finalLog.get(send.offset)?.value === value) return
  recorder.violated(
    send.endedMs,
    `${value} was acknowledged at offset ${send.offset} of ${topic}-${partition} but is at ${found}`,
  )
}
