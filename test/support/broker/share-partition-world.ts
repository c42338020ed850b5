import type { FetchedBatch } from '../../../broker/share/acquisition.ts'
import type { ShareProblem } from '../../../broker/share/acknowledgement.ts'
import type { PersistedChange, StatePersister } from '../../../broker/share/persister.ts'
import { SharePartition } from '../../../broker/share/share-partition.ts'
import type { ShareWindow } from '../../../broker/share/share-window.ts'
import { present } from '../../../src/base/assert.ts'
import { SimWorld } from '../../../src/sim/sim-world.ts'
import { ErrorCode, errorName } from '../../../src/wire/error-codes.ts'
import type { StateBatch } from '../../../src/wire/share-state.ts'
import { batchesOf, textOf } from './share-coordinator-world.ts'

export interface SharePartitionWorldOptions {
  readonly startOffset?: number
  /** The state that an earlier leader persisted, such as `0-4:2x1`. */
  readonly persisted?: string
  readonly countLimit?: number
  readonly maxLocks?: number
  readonly lockMs?: number
  readonly deadLetterTopic?: string
}

/** A share partition with scripted log reads and a persister that the test can delay. */
export class SharePartitionWorld {
  readonly world = new SimWorld({ seed: 1 })
  readonly share: SharePartition
  /** The persisted writes, formatted as `from START complete COUNT: BATCHES`. */
  readonly written: string[] = []
  /** Formatted as `OFFSETxCOUNT CAUSE`. */
  readonly deadLetters: string[] = []
  readonly #deadLetterWrites: (() => void)[] = []
  mayRenew = true
  isHeld = false
  writeError: ErrorCode = ErrorCode.NONE
  changes = 0
  #held: (() => void)[] = []

  constructor(options: SharePartitionWorldOptions = {}) {
    const { startOffset = 0, persisted = '', countLimit = 5, maxLocks = 2000 } = options
    const { lockMs = 30_000 } = options
    const { clock } = this.world.node('leader').ports
    const state = { stateEpoch: 1, startOffset, batches: batchesOf(persisted) }
    this.share = new SharePartition({
      id: { groupId: 'g', topicId: 'Zm9vZm9vZm9vZm9vZm9vZg', partition: 0 },
      leaderEpoch: 3,
      clock,
      persister: {
        read: (_id, _leaderEpoch, done) => done(null, state),
        write: (_id, change, done) => this.#write(change, done),
      },
      settings: {
        recordLockMs: () => lockMs,
        deliveryCountLimit: () => countLimit,
        maxRecordLocks: () => maxLocks,
        mayRenew: () => this.mayRenew,
        isCommittedOnly: () => false,
        autoOffsetReset: () => 'latest',
        deadLetterTopic: () => options.deadLetterTopic ?? null,
        copiesDeadLetters: () => false,
      },
      writeDeadLetters: (letters, done) => {
        for (const { offset, deliveryCount, isRejected } of letters) {
          this.deadLetters.push(`${offset}x${deliveryCount} ${isRejected ? 'rejected' : 'limit'}`)
        }
        this.#deadLetterWrites.push(done)
      },
      initialOffset: () => 100,
      onChange: () => (this.changes += 1),
    })
    this.share.load(() => undefined)
  }

  get window(): ShareWindow {
    return present(this.share.window, 'a loaded share partition')
  }

  finishDeadLetters(): void {
    for (const done of this.#deadLetterWrites.splice(0)) done()
  }

  /** Acquires records from batches such as `0-4 5-9`. Returns ranges such as `0-9x1`. */
  acquire(
    memberId: string,
    log: string,
    options: { maxRecords?: number; batchSize?: number; isStrict?: boolean } = {},
  ): string {
    const fetchOffset = this.share.fetchOffset
    if (fetchOffset === null) return 'full'
    const ranges = this.share.acquire({
      memberId,
      isStrict: false,
      maxRecords: 500,
      batchSize: 500,
      fetchOffset,
      fetched: fetchedOf(log).filter(({ lastOffset }) => lastOffset >= fetchOffset),
      aborted: null,
      ...options,
    })
    return ranges.map((r) => `${r.firstOffset}-${r.lastOffset}x${r.deliveryCount}`).join(' ')
  }

  /**
   * Takes one acknowledge type per offset, or one for all: `acknowledge('m', 0, 4, [1])`. The
   * returned array is empty until the change is persisted.
   */
  acknowledge(
    memberId: string,
    firstOffset: number,
    lastOffset: number,
    acknowledgeTypes: number[],
  ): string[] {
    const responses: string[] = []
    this.share.acknowledge(memberId, [{ firstOffset, lastOffset, acknowledgeTypes }], (problem) =>
      responses.push(nameOf(problem)),
    )
    return responses
  }

  release(memberId: string): string[] {
    const responses: string[] = []
    this.share.release(memberId, (problem) => responses.push(nameOf(problem)))
    return responses
  }

  /** Releases the persister's delayed responses. */
  respond(): void {
    const held = this.#held
    this.#held = []
    for (const done of held) done()
  }

  /** The start offset, end offset and in-flight records, such as `0..9 [0-4:1x1 5-9:0x1]`. */
  state(): string {
    const { startOffset, endOffset, records } = this.window
    const parts = records.all.flatMap((batch) => batch.ranges())
    const joined: StateBatch[] = []
    for (const { firstOffset, lastOffset, delivery } of parts) {
      const before = joined.at(-1)
      const { state: deliveryState, count: deliveryCount } = delivery
      const isSame =
        before?.deliveryState === deliveryState &&
        before.deliveryCount === deliveryCount &&
        before.lastOffset + 1 === firstOffset
      if (isSame) joined[joined.length - 1] = { ...before, lastOffset }
      else joined.push({ firstOffset, lastOffset, deliveryState, deliveryCount })
    }
    return `${startOffset}..${endOffset} [${textOf(joined)}]`
  }

  #write(change: PersistedChange, done: Parameters<StatePersister['write']>[2]): void {
    const { startOffset, deliveryCompleteCount, stateBatches } = change
    const batches = textOf([...stateBatches])
    this.written.push(`from ${startOffset} complete ${deliveryCompleteCount}: ${batches}`)
    const error = this.writeError
    const respond = (): void => done(error === ErrorCode.NONE ? null : { error, text: '' })
    if (this.isHeld) this.#held.push(respond)
    else respond()
  }
}

export function fetchedOf(text: string): FetchedBatch[] {
  return text.split(' ').map((part) => {
    const [baseOffset = 0, lastOffset = 0] = part.split('-').map(Number)
    const plain = { producerId: -1, isTransactional: false, isControl: false, isAbort: false }
    return { baseOffset, lastOffset, sizeBytes: 100, ...plain }
  })
}

function nameOf(problem: ShareProblem | null): string {
  return problem === null ? 'NONE' : errorName(problem.error)
}
