import type { OperatorContext } from '../../api/processor.ts'

/**
 * The largest timestamp that a windowed aggregation has seen. As in Java, it is the operator's own
 * and not the task's. Unlike in Java, it is committed, so a restart does not reopen closed windows.
 */
export class OperatorTime {
  nowMs: number
  readonly #metadata: Map<string, number>
  readonly #name: string

  constructor({ metadata }: OperatorContext, storeName: string) {
    this.#metadata = metadata
    // A store name cannot contain a space, so this differs from the names that Java uses.
    this.#name = `${storeName} time`
    this.nowMs = metadata.get(this.#name) ?? -1
  }

  advance(timestampMs: number): void {
    if (timestampMs <= this.nowMs) return
    this.nowMs = timestampMs
    this.#metadata.set(this.#name, timestampMs)
  }
}
