// The `range` and `iteration` properties. A `range` includes its `min` and excludes its `max`.
import {
  encodeDecimal,
  type AvroType,
  type DecimalType,
} from '../../platform/registry/formats/avro/index.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { logicalNameOf } from '../converters/avro/conventions.ts'
import type { ArgProperties } from './arg-properties.ts'
import type { RandomInt } from './datagen-records.ts'

const MAX_FLOAT = 3.4028234663852886e38
const MAX_PRECISION = 1000
const CONNECT_BITS = new Map<unknown, bigint>([
  ['int8', 8n],
  ['int16', 16n],
])
const DAY_MS = 86_400_000n
/** Dates and timestamps without a `range` end in 2030. */
const LAST_DAY = 21_915n
const TIME_LIMITS = new Map([
  ['int date', LAST_DAY],
  ['int time-millis', DAY_MS],
  ['long time-micros', DAY_MS * 1000n],
  ['long timestamp-millis', LAST_DAY * DAY_MS],
  ['long timestamp-micros', LAST_DAY * DAY_MS * 1000n],
  ['long timestamp-nanos', LAST_DAY * DAY_MS * 1_000_000n],
])

export function integerRange(type: AvroType, args: ArgProperties): (random: RandomInt) => bigint {
  const [lowest, highest] = integerLimits(type)
  const range = args.object('range')
  const timeLimit = TIME_LIMITS.get(`${type.type} ${logicalNameOf(type)?.replace('local-', '')}`)
  const min = range.integer('min', lowest, highest) ?? (timeLimit === undefined ? lowest : 0n)
  const max = range.integer('max', lowest, highest) ?? timeLimit ?? highest
  checkRange(min, max)
  return (random) => min + randomBigInt(random, max - min)
}

export function floatRange(type: AvroType, args: ArgProperties): (random: RandomInt) => number {
  if (!args.has('range')) return (random) => random(2 ** 24) / 2 ** 24
  const limit = floatLimit(type)
  const range = args.object('range')
  const min = range.number('min', -limit, limit) ?? -limit
  const max = range.number('max', -limit, limit) ?? limit
  checkRange(min, max)
  return (random) => {
    const share = random(2 ** 32) / 2 ** 32
    // The difference of the bounds may overflow.
    const value = min * (1 - share) + max * share
    return (type.type === 'float' ? Math.fround(value) : value) < max ? Math.max(min, value) : min
  }
}

/** The generator returns the unscaled value in two's complement. */
export function decimalRange(
  { precision, scale }: DecimalType,
  args: ArgProperties,
): (random: RandomInt) => Buffer {
  if (precision > MAX_PRECISION) {
    throw new ConfigError(`a precision above ${MAX_PRECISION} is not supported`, {
      kind: 'unsupported',
    })
  }
  const range = args.object('range')
  const limit = Number(`1e${precision - scale}`)
  const end = 10n ** BigInt(precision)
  const unscaled = (key: string): bigint | undefined => {
    const value = range.number(key, -limit, limit)
    if (value === undefined) return undefined
    const [digits, exponent] = value.toExponential(14).replace('.', '').split('e')
    const shift = Number(exponent) - 14 + scale
    const power = 10n ** BigInt(Math.abs(shift))
    const mantissa = BigInt(digits ?? 0)
    if (shift >= 0) return mantissa * power
    // Rounding up keeps `min` inclusive and `max` exclusive.
    return mantissa / power + (mantissa % power > 0n ? 1n : 0n)
  }
  const low = unscaled('min') ?? -end
  const [min, max] = [low > -end ? low : 1n - end, unscaled('max') ?? end]
  checkRange(min, max)
  return (random) => encodeDecimal(min + randomBigInt(random, max - min), { precision, scale: 0 })
}

/** Returns the value at each index. The values wrap around from `restart` to `start`. */
export function integerIteration(type: AvroType, args: ArgProperties): (index: number) => bigint {
  const [lowest, highest] = integerLimits(type)
  const read = (key: string): bigint | undefined => args.integer(key, lowest, highest)
  const { start, restart, step, initial } = readIteration(args, read, [lowest, highest], [-1n, 1n])
  return (index) => start + ((initial - start + BigInt(index) * step) % (restart - start))
}

export function floatIteration(type: AvroType, args: ArgProperties): (index: number) => number {
  const limit = floatLimit(type)
  const read = (key: string): number | undefined => args.number(key, -limit, limit)
  const { start, restart, step, initial } = readIteration(args, read, [-limit, limit], [-1, 1])
  // Confluent's generator computes in decimal, so that three steps of 0.1 give 0.3.
  const wraps = Math.abs(restart) < limit
  const numbers = [start, step, initial, wraps ? restart : 0]
  const isExact = (unit: number): boolean =>
    numbers.every((each) => Math.round(each * unit) / unit === each)
  const unit = Array.from({ length: 16 }, (_, digits) => 10 ** digits).find(isExact)
  const scaled = (value: number): number => (unit === undefined ? value : Math.round(value * unit))
  return (index) => {
    const distance = scaled(initial) - scaled(start) + index * scaled(step)
    return (scaled(start) + (distance % (scaled(restart) - scaled(start)))) / (unit ?? 1)
  }
}

function readIteration<Numeric extends number | bigint>(
  args: ArgProperties,
  read: (key: string) => Numeric | undefined,
  [lowest, highest]: readonly [Numeric, Numeric],
  [down, up]: readonly [Numeric, Numeric],
): Readonly<Record<'start' | 'restart' | 'step' | 'initial', Numeric>> {
  const start = read('start')
  if (start === undefined) throw args.invalid('start', 'a number')
  const step = read('step') ?? ((read('restart') ?? highest) < start ? down : up)
  const restart = read('restart') ?? (step < 0 ? lowest : highest)
  if (!(step > 0 && restart > start) && !(step < 0 && restart < start)) {
    throw new ConfigError(`the iteration step ${step} does not lead from ${start} to ${restart}`)
  }
  return { start, restart, step, initial: read('initial') ?? start }
}

/** A string iterates like an int. */
function integerLimits(avroType: AvroType): readonly [bigint, bigint] {
  const { type, properties } = avroType
  if (type === 'int' && logicalNameOf(avroType) === 'time-millis') return [0n, DAY_MS]
  const bits = type === 'long' ? 64n : (CONNECT_BITS.get(properties.get('connect.type')) ?? 32n)
  const limit = 2n ** (bits - 1n)
  return [-limit, limit - 1n]
}

function floatLimit({ type }: AvroType): number {
  return type === 'float' ? MAX_FLOAT : Number.MAX_VALUE
}

function checkRange(min: number | bigint, max: number | bigint): void {
  if (min >= max) throw new ConfigError('the min of a range must be below its max')
}

/** Draws 32 more bits than the limit has, which makes the bias of the remainder negligible. */
function randomBigInt(random: RandomInt, limit: bigint): bigint {
  let value = BigInt(random(2 ** 32))
  for (let rest = limit; rest > 0n; rest >>= 32n) value = (value << 32n) | BigInt(random(2 ** 32))
  return value % limit
}
