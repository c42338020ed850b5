// The channels that are polled. The source channel is part of the stream.
import { readFileSync, statSync, truncateSync } from 'node:fs'
import { followsJava, type SourceMap, type SourceTaskContext } from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { decodeConfigText } from '../../../src/base/properties-text.ts'
import { MAX_SIGNAL_LENGTH, parseSignal, type Signal } from './signal-data.ts'
import type { SignalValues } from './signal-settings.ts'

export interface SignalChannel {
  /** Waits for a while, and returns the signals that have arrived. */
  read(): Promise<readonly Signal[]>
  /** Called after each offset commit with the stored offset. */
  committed?(offset: SourceMap): void
  close?(): Promise<void>
}

/** Reads one signal from each line of `signal.file`, and truncates the file. */
export class FileChannel implements SignalChannel {
  readonly #values: SignalValues
  readonly #context: SourceTaskContext
  #hasRead = false

  constructor(values: SignalValues, context: SourceTaskContext) {
    this.#values = values
    this.#context = context
  }

  async read(): Promise<readonly Signal[]> {
    const { 'signal.file': path, 'signal.poll.interval.ms': intervalMs } = this.#values
    if (this.#hasRead) await this.#context.sleep(intervalMs)
    this.#hasRead = true
    const stats = statSync(path, { throwIfNoEntry: false })
    if (this.#context.signal.aborted || stats?.isFile() !== true || stats.size === 0) return []
    if (stats.size > MAX_SIGNAL_LENGTH) {
      throw new RangeError(`${path} is larger than ${MAX_SIGNAL_LENGTH} bytes`)
    }
    // Both calls are synchronous, which leaves a writer the least time to append in between.
    const bytes = readFileSync(path)
    const lines = decodeConfigText(bytes).split(/\r\n?|\n/)
    truncateSync(path)
    const difference = `${path} starts with a byte order mark, so Debezium cannot read its first signal`
    if ((bytes[0] ?? 0) >= 0xef && followsJava(this.#context, difference)) {
      lines[0] = `\uFEFF${lines[0]}`
    }
    const problems: string[] = []
    const signals = lines.flatMap((line, index) => {
      try {
        return /^[ \t]*$/.test(line) ? [] : parseSignal(line, true)
      } catch (error) {
        problems.push(`The signal at ${path}:${index + 1} is ignored, because ${messageOf(error)}`)
        return []
      }
    })
    const more =
      problems.length > 1
        ? `. ${problems.length} lines are invalid; write each signal on one line`
        : ''
    if (problems.length > 0) this.#context.warn(`${problems[0]}${more}`)
    return signals
  }
}
