import { assert, present } from '../../src/base/assert.ts'
import type { Offset } from '../../src/base/ids.ts'
import type { AbortedTransaction } from './aborted-transactions.ts'
import { EMPTY, type Segment, type ReadRequest } from './segment.ts'

/** A log's segments in offset order. The last is active, so an open log has at least one. */
export class SegmentList {
  #segments: Segment[] = []

  get all(): readonly Segment[] {
    return this.#segments
  }

  get first(): Segment {
    return present(this.#segments[0], 'the first segment')
  }

  get active(): Segment {
    return present(this.#segments.at(-1), 'the active segment')
  }

  get sizeBytes(): number {
    return this.#segments.reduce((sum, segment) => sum + segment.sizeBytes, 0)
  }

  get baseOffsets(): ReadonlySet<Offset> {
    return new Set(this.#segments.map((segment) => segment.baseOffset))
  }

  push(segment: Segment): void {
    const last = this.#segments.at(-1)
    assert(
      last === undefined || last.baseOffset < segment.baseOffset,
      `segment ${segment.baseOffset} cannot follow ${last?.baseOffset}`,
    )
    this.#segments.push(segment)
  }

  /** Replaces the active segment with one that has the same file names. */
  replaceActive(segment: Segment): void {
    assert(
      segment.baseOffset === this.active.baseOffset,
      'the replacement must have the same base offset',
    )
    this.#segments.pop()?.closeFiles()
    this.#segments.push(segment)
  }

  /** The last segment that starts at or before `offset`, and all later ones. */
  from(offset: Offset): readonly Segment[] {
    return this.#segments.slice(Math.max(0, this.#floorIndex(offset)))
  }

  /** Reads from the first batch that reaches `offset`. May stop at the end of a segment. */
  read(request: ReadRequest): Buffer {
    const endOffset = Math.min(request.endOffset, this.active.endOffset)
    if (request.offset >= endOffset) return EMPTY
    return this.containing(request.offset)?.read({ ...request, endOffset }) ?? EMPTY
  }

  /** The segment with the first batch that reaches `offset`, or null. */
  containing(offset: Offset): Segment | null {
    for (const segment of this.from(offset)) {
      // Compaction can leave empty segments and gaps at the end of a segment.
      if (segment.sizeBytes > 0 && offset < segment.endOffset) return segment
    }
    return null
  }

  /** Aborted transactions with records in [from, to). */
  abortedTransactions(from: Offset, to: Offset): readonly AbortedTransaction[] {
    const found: AbortedTransaction[] = []
    for (const segment of this.from(from)) {
      if (segment.aborted.collect(from, to, found)) break
    }
    return found
  }

  /** Deletes the oldest `count` segments, oldest first, so that a crash leaves no gap. */
  removeFirst(count: number): readonly Segment[] {
    const removed = this.#segments.slice(0, count)
    for (const segment of removed) {
      segment.remove()
      this.#segments.shift()
    }
    return removed
  }

  /** Replaces adjacent segments with `segment`. The caller removes their files. */
  replace(replaced: readonly Segment[], segment: Segment): void {
    const [first] = replaced
    const index = first === undefined ? -1 : this.#segments.indexOf(first)
    assert(
      index >= 0 && replaced.every((each, at) => this.#segments[index + at] === each),
      `the segments from ${first?.baseOffset} on are not those that were compacted`,
    )
    this.#segments.splice(index, replaced.length, segment)
    for (const each of replaced) each.closeFiles()
  }

  /** Removes the segments that begin above `offset`, newest first. */
  removeAbove(offset: Offset): readonly Segment[] {
    const removed: Segment[] = []
    for (;;) {
      const last = this.#segments.at(-1)
      if (last === undefined || last.baseOffset <= offset) return removed
      last.remove()
      this.#segments.pop()
      removed.push(last)
    }
  }

  #floorIndex(offset: Offset): number {
    let low = 0
    let high = this.#segments.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (present(this.#segments[middle], 'segment').baseOffset <= offset) low = middle + 1
      else high = middle
    }
    return low - 1
  }
}
