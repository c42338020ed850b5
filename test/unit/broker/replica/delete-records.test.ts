// DeleteRecords must advance and persist the leader's log start offset, and respond once all live
// followers have reached it.
import { describe, expect, it } from 'vitest'
import type { DeleteRecordsResult } from '../../../../broker/replica/delayed-delete-records.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { ReplicaCluster } from '../../../support/broker/replica-cluster.ts'

const T = 't'
const FILE = 'log-start-offset-checkpoint'

/** Topic `t` with replicas 1, 2, 3 and leader 1, all in sync, and five committed records. */
function cluster(configs: Readonly<Record<string, string>> = {}): ReplicaCluster {
  const made = new ReplicaCluster({ seed: 5 })
  made.start()
  made.controller.createTopic(T, [[1, 2, 3]], configs)
  made.until(() => made.isQuiet(), 'the topic')
  for (const value of ['a', 'b', 'c', 'd', 'e']) made.produce(T, value)
  made.until(() => made.isQuiet(), 'five records')
  return made
}

function deleteBefore(
  made: ReplicaCluster,
  offset: number,
  options: { broker?: number; partition?: number; timeoutMs?: number } = {},
): { result: DeleteRecordsResult | null } {
  const { broker = 1, partition = 0, timeoutMs = 5000 } = options
  const holder: { result: DeleteRecordsResult | null } = { result: null }
  made.broker(broker).manager.deleteRecords({
    timeoutMs,
    entries: [{ topic: T, partition, offset }],
    respond: ([result]) => {
      expect(holder.result).toBeNull()
      holder.result = result!
    },
  })
  return holder
}

function starts(made: ReplicaCluster): readonly number[] {
  return [1, 2, 3].map((id) => made.partition(id, T).log.logStartOffset)
}

function fileOf(made: ReplicaCluster, id: number): string | null {
  const { disk } = made.broker(id).node.ports
  if (!disk.exists(FILE)) return null
  const file = disk.open(FILE)
  const text = file.read(0, file.size()).toString('utf8')
  file.close()
  return text
}

describe('DeleteRecords', () => {
  it('responds when all replicas have reached the new log start offset', () => {
    const made = cluster()
    const deletion = deleteBefore(made, 3)
    expect(starts(made)).toEqual([3, 0, 0])
    expect(deletion.result).toBeNull()
    made.until(() => deletion.result !== null, 'the response')
    expect(deletion.result).toMatchObject({ error: ErrorCode.NONE, lowWatermark: 3 })
    expect(starts(made)).toEqual([3, 3, 3])
    const read = made.consume(1, { topic: T, fetchOffset: 2 })
    expect(read.result).toMatchObject({ error: ErrorCode.OFFSET_OUT_OF_RANGE, logStartOffset: 3 })
  })

  it('does not wait out the long poll of the followers', () => {
    const made = cluster()
    const { clock } = made.world.node('controller').ports
    const beganMs = clock.monoMs()
    const deletion = deleteBefore(made, 3)
    made.until(() => deletion.result !== null, 'the response')
    expect(clock.monoMs() - beganMs).toBeLessThan(100)
  })

  it('treats -1 as the high watermark', () => {
    const made = cluster()
    const deletion = deleteBefore(made, -1)
    made.until(() => deletion.result !== null, 'the response')
    expect(deletion.result).toMatchObject({ error: ErrorCode.NONE, lowWatermark: 5 })
  })

  it('changes nothing below the log start offset, and returns that offset', () => {
    const made = cluster()
    const first = deleteBefore(made, 4)
    made.until(() => first.result !== null, 'the response')
    const second = deleteBefore(made, 2)
    made.until(() => second.result !== null, 'the second response')
    expect(second.result).toMatchObject({ error: ErrorCode.NONE, lowWatermark: 4 })
  })

  it.each([
    ['above the high watermark', 6, {}, ErrorCode.OFFSET_OUT_OF_RANGE],
    ['below -1', -2, {}, ErrorCode.OFFSET_OUT_OF_RANGE],
    ['on a follower', 1, { broker: 2 }, ErrorCode.NOT_LEADER_OR_FOLLOWER],
    ['of an unknown partition', 1, { partition: 9 }, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  ])('rejects an offset %s', (_, offset, options, error) => {
    const made = cluster()
    const deletion = deleteBefore(made, offset, options)
    expect(deletion.result).toMatchObject({ error, lowWatermark: -1 })
    expect(starts(made)).toEqual([0, 0, 0])
  })

  it('rejects a topic that is only compacted', () => {
    const compacted = cluster({ 'cleanup.policy': 'compact' })
    expect(deleteBefore(compacted, 0).result?.error).toBe(ErrorCode.POLICY_VIOLATION)
    const both = cluster({ 'cleanup.policy': 'compact,delete' })
    const deletion = deleteBefore(both, 0)
    both.until(() => deletion.result !== null, 'the response')
    expect(deletion.result?.error).toBe(ErrorCode.NONE)
  })

  it('times out while a live follower does not fetch', () => {
    const made = cluster()
    made.crash(3, 60_000)
    const deletion = deleteBefore(made, 3, { timeoutMs: 1000 })
    made.world.runFor(900)
    expect(deletion.result).toBeNull()
    made.until(() => deletion.result !== null, 'the time-out', 200)
    expect(deletion.result).toMatchObject({ error: ErrorCode.REQUEST_TIMED_OUT, lowWatermark: 0 })
    expect(starts(made).slice(0, 2)).toEqual([3, 3])
  })

  it("does not count the leader's own write against the timeout", () => {
    const made = new ReplicaCluster({ seed: 5 })
    made.start()
    made.controller.createTopic(T, [[1]], {})
    made.until(() => made.isQuiet(), 'the topic')
    made.produce(T, 'a')

    const deletion = deleteBefore(made, 1, { timeoutMs: 0 })
    made.until(() => deletion.result !== null, 'the response')

    expect(deletion.result).toMatchObject({ error: ErrorCode.NONE, lowWatermark: 1 })
    expect(fileOf(made, 1)).toBe('0\n1\nt 0 1\n')
  })

  it('does not wait for a broker that is fenced', () => {
    const made = cluster()
    made.crash(3, 10)
    made.world.runFor(100)
    const deletion = deleteBefore(made, 3)
    made.until(() => deletion.result !== null, 'the response')
    expect(deletion.result).toMatchObject({ error: ErrorCode.NONE, lowWatermark: 3 })
    made.restart(3)
    made.until(() => made.partition(3, T).log.logStartOffset === 3, 'broker 3 learns of it')
  })

  it('ends with the leadership', () => {
    const made = cluster()
    made.crash(3, 60_000)
    const deletion = deleteBefore(made, 3, { timeoutMs: 60_000 })
    made.controller.moveLeader(T, 0, 2)
    made.until(() => deletion.result !== null, 'the response')
    expect(deletion.result).toMatchObject({ error: ErrorCode.NOT_LEADER_OR_FOLLOWER })
  })
})

describe('the log start after DeleteRecords', () => {
  it("is stored in Kafka's checkpoint file, and survives a power loss of every broker", () => {
    const made = cluster()
    const deletion = deleteBefore(made, 3)
    made.until(() => deletion.result !== null, 'the response')
    expect(fileOf(made, 1)).toBe('0\n1\nt 0 3\n')
    made.crash(1, 10)
    made.world.runFor(50)
    made.restart(1)
    made.until(() => made.isQuiet(), 'broker 1 is back')
    expect(starts(made)).toEqual([3, 3, 3])
  })

  it('is read from the checkpoint alone, as in a directory that Apache Kafka wrote', () => {
    const made = cluster()
    const deletion = deleteBefore(made, 3)
    made.until(() => deletion.result !== null, 'the response')
    made.restartCleanly(1)
    const { store } = made.broker(1).node.ports
    store.delete('log-start/t-0')
    made.restartCleanly(1)
    made.until(() => made.isQuiet(), 'broker 1 is back')
    expect(made.partition(1, T).log.logStartOffset).toBe(3)
  })

  it('is not taken from a corrupt file', () => {
    const made = cluster()
    const kinds: string[] = []
    made.world.onEvent(({ kind }) => kinds.push(kind))
    const { disk } = made.broker(2).node.ports
    const file = disk.open(FILE)
    file.append([Buffer.from('0\n9\nt 0 ')])
    file.close()
    made.restartCleanly(2)
    expect(kinds).toContain('log-start-checkpoint.ignored')
    made.until(() => made.isQuiet(), 'broker 2 is back')
    expect(made.partition(2, T).log.logStartOffset).toBe(0)
  })

  it.each(['running', 'down'])(
    'does not apply to a new topic of the same name after a crash (broker %s during the deletion)',
    (state) => {
      const made = cluster()
      const deletion = deleteBefore(made, 3)
      made.until(() => deletion.result !== null, 'the response')
      made.until(() => fileOf(made, 2) === '0\n1\nt 0 3\n', "the follower's checkpoint")
      if (state === 'down') made.crash(2)
      made.controller.deleteTopic(T)
      made.controller.createTopic(T, [[1, 2, 3]], {})
      if (state === 'down') made.restart(2)
      made.until(() => made.isQuiet() && starts(made)[0] === 0, 'the new topic')
      made.produce(T, 'new')
      made.until(() => made.isQuiet(), 'the new record')
      made.crash(2)
      made.restart(2)
      made.world.runFor(200)
      const { log } = made.partition(2, T)
      expect([log.logStartOffset, log.logEndOffset]).toEqual([0, 1])
    },
  )

  it('is forgotten with the topic', () => {
    const made = cluster()
    const deletion = deleteBefore(made, 3)
    made.until(() => deletion.result !== null, 'the response')
    made.controller.deleteTopic(T)
    made.world.runFor(100)
    made.controller.createTopic(T, [[1, 2, 3]], {})
    made.until(() => made.isQuiet(), 'the new topic')
    expect(starts(made)).toEqual([0, 0, 0])
    made.world.runFor(6000)
    expect(fileOf(made, 1)).toBe('0\n0\n')
  })
})
