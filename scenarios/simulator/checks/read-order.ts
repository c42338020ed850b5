import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import type { Poll, Send } from './indexed-operations.ts'
import { isCommitted, type PartitionHistory } from './partition-history.ts'
import { countUpTo } from './read-ranges.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

/**
 * Within an assignment, a reader's offsets increase and no visible record is skipped. A new
 * assignment starts at the committed offset or the first record. A record is visible if any client
 * read it or it was acknowledged with acks=all. Other gaps are allowed, because some offsets are
 * never returned to readers.
 */
export const readOrder: HistoryRule = {
  invariant: 'reads-in-order',
  check(history, recorder) {
    const starts = new CommittedStarts(history)
    for (const partition of history.lastingPartitions()) {
      new OrderCheck(history, partition, starts, recorder).run()
    }
  },
}

/** The committed offsets that each process fetched, by partition and history index. */
class CommittedStarts {
  readonly #responses = new Map<
    string,
    { readonly indexes: number[]; readonly offsets: number[] }
  >()

  constructor(history: HistoryIndex) {
    for (const { operation, kind, process, index } of history.offsetOperations) {
      if (operation.op !== 'committed' || kind !== 'ok' || operation.offset === undefined) continue
      const key = `${process} ${operation.topic}-${operation.partition}`
      const responses = getOrInsert(this.#responses, key, () => ({ indexes: [], offsets: [] }))
      responses.indexes.push(index)
      responses.offsets.push(operation.offset)
    }
  }

  /** Returns the last offset fetched between two history indexes, or null. */
  between(process: string, name: string, after: number, before: number): number | null {
    const responses = this.#responses.get(`${process} ${name}`)
    if (responses === undefined) return null
    const place = countUpTo(responses.indexes, before) - 1
    return (responses.indexes[place] ?? -1) < after ? null : (responses.offsets[place] ?? null)
  }
}

interface Cursor {
  /** The expected position, or null after an error that resets it. */
  next: number | null
  lastIndex: number
  /** Remaining tolerated violations: one per flipped bit if the reader does not verify CRCs. */
  tolerated: number
}

class OrderCheck {
  readonly #history: HistoryIndex
  readonly #partition: PartitionHistory
  readonly #starts: CommittedStarts
  readonly #recorder: CheckRecorder
  readonly #visible: Record<'all' | 'committed', readonly number[]>
  readonly #cursors = new Map<string, Cursor>()

  constructor(
    history: HistoryIndex,
    partition: PartitionHistory,
    starts: CommittedStarts,
    recorder: CheckRecorder,
  ) {
    this.#history = history
    this.#partition = partition
    this.#starts = starts
    this.#recorder = recorder
    const maySkip = !history.isDurable || history.planInfo.isCompacted(partition.topic)
    this.#visible = {
      all: maySkip ? [] : visibleOffsets(partition, () => true),
      committed: maySkip
        ? []
        : visibleOffsets(
            partition,
            ({ operation }) => operation.isolation === 'read_committed',
            (send) => history.transactions.isCommitted(send),
          ),
    }
  }

  run(): void {
    for (const poll of this.#partition.polls) {
      const key = `${poll.process} ${poll.operation.purpose}`
      let cursor = this.#cursors.get(key)
      if (cursor === undefined) {
        const tolerated = this.#history.planInfo.misleadingFlips(poll.process)
        this.#cursors.set(key, (cursor = { next: null, lastIndex: -1, tolerated }))
      }
      if (!poll.isRejected) this.#checkPoll(poll, cursor)
      else if (poll.operation.error === 'OFFSET_OUT_OF_RANGE') this.#reset(poll, cursor)
    }
  }

  /**
   * Discards the rejected position. If data may be lost, the committed offset may be out of range
   * too, so earlier OffsetFetch responses no longer determine the start.
   */
  #reset({ index }: Poll, cursor: Cursor): void {
    cursor.next = null
    if (!this.#history.isDurable) cursor.lastIndex = index
  }

  #checkPoll(poll: Poll, cursor: Cursor): void {
    const { position, isFirst, records = [] } = poll.operation
    if (isFirst) this.#checkStart(poll, cursor)
    else if (cursor.next !== null) {
      this.#recorder.evaluated()
      if (position < cursor.next) {
        this.#violated(poll, cursor, `went back from ${cursor.next} to ${position}`)
      } else this.#checkGap(poll, cursor, cursor.next, position)
    }
    let next = position
    const { nextOffset = 0 } = poll.operation
    for (const { offset } of records) {
      this.#recorder.evaluated()
      if (offset < next)
        this.#violated(poll, cursor, `read offset ${offset} when ${next} was expected`)
      else this.#checkGap(poll, cursor, next, offset)
      next = Math.max(next, offset + 1)
    }
    if (nextOffset > next) this.#checkGap(poll, cursor, next, nextOffset)
    cursor.next = Math.max(next, nextOffset)
    cursor.lastIndex = poll.index
  }

  #checkStart(poll: Poll, cursor: Cursor): void {
    const { operation, process, index } = poll
    const { position } = operation
    if (operation.purpose !== 'group') {
      this.#recorder.evaluated()
      return this.#checkGap(poll, cursor, 0, position)
    }
    const committed = this.#starts.between(process, this.#partition.name, cursor.lastIndex, index)
    if (committed === null) return
    this.#recorder.evaluated()
    if (committed < 0) return this.#checkGap(poll, cursor, 0, position)
    if (position === committed || this.#history.planInfo.mayExpire(this.#partition.topic)) return
    this.#violated(
      poll,
      cursor,
      `started at ${position}, but the committed offset was ${committed}`,
    )
  }

  /** Checks that there is no visible record in [from, to). */
  #checkGap(poll: Poll, cursor: Cursor, from: number, to: number): void {
    if (to <= from) return
    const { topic, logStart } = this.#partition
    const isCommittedOnly = poll.operation.isolation === 'read_committed'
    const visible = isCommittedOnly ? this.#visible.committed : this.#visible.all
    const begin = this.#history.planInfo.mayExpire(topic) ? Math.max(from, logStart) : from
    const first = visible[countUpTo(visible, begin - 1)]
    if (first === undefined || first >= to) return
    this.#violated(
      poll,
      cursor,
      `advanced from ${from} to ${to} and skipped the record at ${first}`,
    )
  }

  #violated(poll: Poll, cursor: Cursor, what: string): void {
    cursor.tolerated -= 1
    if (cursor.tolerated >= 0) return
    this.#recorder.violated(poll.atMs, `${poll.process} on ${this.#partition.name} ${what}`)
  }
}

function visibleOffsets(
  partition: PartitionHistory,
  counts: (poll: Poll) => boolean,
  isShown: (send: Send) => boolean = () => true,
): readonly number[] {
  const offsets = new Set<number>()
  for (const poll of partition.polls) {
    if (!counts(poll)) continue
    for (const { offset } of poll.operation.records ?? []) offsets.add(offset)
  }
  for (const send of partition.sends) {
    if (isCommitted(send) && isShown(send)) offsets.add(send.offset)
  }
  return [...offsets].sort((a, b) => a - b)
}
