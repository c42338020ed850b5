import { SimRandom } from '../../../src/sim/sim-random.ts'
import { NAMINGS, type InputRecord, type Run, type Step, type StreamSpec } from './topology-spec.ts'

const STEPS = 300
const CACHE_SIZES = [0, 10 * 2 ** 20]
/** With the longer tick, a run spans several of Java's 60 s store segments. */
const TICKS_MS = [1, 1000]
/** The defaults of the test driver and of a running application. */
const EMIT_INTERVALS_MS = [0, 1000]
const COMMON_KEYS = ['a', 'a', 'b', 'c', 'd']
/** A prefix of another key, a multi-byte key, and two keys above LMDB's size limit. */
const RARE_KEYS = ['', 'ab', 'é', `${'k'.repeat(2500)}1`, `${'k'.repeat(2500)}2`]
/** The first letter of a value is its new key or foreign key, and `x` stands for null. */
const VALUE_PREFIXES = ['a', 'a', 'b', 'c', 'd', 'e', 'x']

/** Any six consecutive seeds give every combination of naming and caching. */
export function randomRun(name: string, topology: StreamSpec, seed: number): Run {
  const random = SimRandom.ofSeed(seed).fork(name)
  const variant = seed + SimRandom.ofSeed(0).fork(name).below(6)
  const tickMs = pick(random, TICKS_MS)
  return {
    topology,
    naming: NAMINGS[variant % NAMINGS.length]!,
    cacheMaxBytes: CACHE_SIZES[variant % CACHE_SIZES.length]!,
    emitIntervalMs: pick(random, EMIT_INTERVALS_MS),
    tickMs,
    steps: randomRecords(random, inputTopics(topology), STEPS, tickMs).flatMap((record): Step[] =>
      random.chance(150) ? [{ advanceWallClockMs: 500 * random.below(6) }, record] : [record],
    ),
  }
}

function inputTopics(topology: StreamSpec): readonly string[] {
  const topics = JSON.stringify(topology).matchAll(/"topic":"(\w+)"/g)
  return [...new Set(Array.from(topics, ([, topic]) => topic!))]
}

/** Timestamps are whole ticks or 1 ms off, so that they often fall on the bounds of a window. */
export function randomRecords(
  random: SimRandom,
  topics: readonly string[],
  count: number,
  tickMs: number,
): readonly InputRecord[] {
  let now = 0
  return Array.from({ length: count }, (_, index) => {
    now += random.chance(15) ? random.below(90) : pick(random, [0, 0, 1, 1, 2, 3])
    const delay = random.chance(350) ? random.below(pick(random, [4, 14, 14, 50])) : 0
    const jitterMs = tickMs > 1 && random.chance(250) ? pick(random, [-1, 1]) : 0
    return {
      topic: pick(random, topics),
      key: random.chance(50) ? null : pick(random, random.chance(80) ? RARE_KEYS : COMMON_KEYS),
      value: randomValue(random, index),
      timestampMs: Math.max(0, (now - delay) * tickMs + jitterMs),
      headers: random.chance(300) ? [['h', random.chance(100) ? null : `${index}`]] : [],
    }
  })
}

function randomValue(random: SimRandom, index: number): string | null {
  if (random.chance(120)) return null
  if (random.chance(15)) return ''
  // Some values repeat, which makes an update idempotent.
  return pick(random, VALUE_PREFIXES) + (random.chance(200) ? '' : index)
}

function pick<T>(random: SimRandom, choices: readonly T[]): T {
  return choices[random.below(choices.length)]!
}
