// The input of the benchmark's topologies, and the results that it must lead to.
import type { ProducerRecord } from '../../src/client/index.ts'
import { SimRandom } from '../../src/sim/sim-random.ts'

export const WORDS_PER_LINE = 10
const VOCABULARY = 50_000
const SENSORS = 10_000
const ENRICHMENT_VALUE_BYTES = 100
const WINDOW_MS = 60_000
const READINGS_PER_MS = 2
/** Less than the grace period, so that no reading is dropped. */
const MAX_DELAY_MS = 5000
/** Event time starts far enough in the past that it never passes the broker's clock. */
const EVENT_TIME_LAG_MS = 3 * 24 * 3_600_000

type Input = Omit<ProducerRecord, 'topic'>

export interface Workload {
  /** Selects the topology in both applications. */
  readonly topology: 'word-count' | 'windowed-sum' | 'enrichment'
  /** The last value of each output key, given the input so far. Keys are Latin-1 text. */
  readonly expected: ReadonlyMap<string, number>
  /** The next input records, which cause `count` updates of the aggregate. */
  next(count: number): Iterable<Input>
}

/** By default, the frequency of a word is about inversely proportional to its rank, as in prose. */
export function wordCount(nextRank = zipfRanks()): Workload {
  const expected = new Map<string, number>()
  const nextWord = (): string => {
    const word = `word${nextRank().toString(36)}`
    expected.set(word, (expected.get(word) ?? 0) + 1)
    return word
  }
  return {
    topology: 'word-count',
    expected,
    *next(count) {
      for (let line = 0; line < count / WORDS_PER_LINE; line += 1) {
        const value = Array.from({ length: WORDS_PER_LINE }, nextWord).join(' ')
        yield { key: `line${line}`, value }
      }
    },
  }
}

function zipfRanks(): () => number {
  const random = SimRandom.ofSeed(1)
  return () => Math.floor(VOCABULARY ** (random.u32() / 2 ** 32))
}

export function windowedSum(): Workload {
  const random = SimRandom.ofSeed(1)
  const expected = new Map<string, number>()
  const startMs = Date.now() - EVENT_TIME_LAG_MS
  let readings = 0
  return {
    topology: 'windowed-sum',
    expected,
    *next(count) {
      for (const end = readings + count; readings < end; readings += 1) {
        const [key, value] = [`sensor${random.below(SENSORS)}`, random.below(1000)]
        const elapsedMs = Math.floor(readings / READINGS_PER_MS)
        const timestampMs = startMs + elapsedMs - random.below(MAX_DELAY_MS)
        const windowedKey = key + int64(timestampMs - (timestampMs % WINDOW_MS)).toString('latin1')
        expected.set(windowedKey, (expected.get(windowedKey) ?? 0) + value)
        yield { key, value: int64(value), timestampMs }
      }
    },
  }
}

/** Only Kafkette runs it. Each record waits 10 ms for a lookup, and is then counted by its key. */
export function enrichment(): Workload {
  const random = SimRandom.ofSeed(1)
  const expected = new Map<string, number>()
  return {
    topology: 'enrichment',
    expected,
    *next(count) {
      for (let index = 0; index < count; index += 1) {
        const key = `sensor${random.below(SENSORS)}`
        expected.set(key, (expected.get(key) ?? 0) + 1)
        yield { key, value: key.padEnd(ENRICHMENT_VALUE_BYTES) }
      }
    },
  }
}

function int64(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(8)
  bytes.writeBigInt64BE(BigInt(value))
  return bytes
}
