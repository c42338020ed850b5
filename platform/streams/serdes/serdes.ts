import type { Serde } from '../api/serde.ts'
import { lossySerde } from './lossy-serde.ts'
import {
  BIGINT_SERDE,
  BOOLEAN_SERDE,
  BYTES_SERDE,
  DOUBLE_SERDE,
  FLOAT_SERDE,
  INTEGER_SERDE,
  LONG_SERDE,
  SHORT_SERDE,
  STRING_SERDE,
  UUID_SERDE,
  VOID_SERDE,
} from './primitive-serdes.ts'
import { checkSerde } from './serde-option.ts'
import { jsonSerde, msgpackSerde, type StructuredSerdeOptions } from './structured-serdes.ts'

/**
 * The built-in serdes. Those for primitives use the same bytes as Java's. Each one throws for a
 * value of the wrong type or range, and for bytes that it cannot have written.
 */
export const Serdes = {
  /** UTF-8; throws for other bytes. This is the default wherever no serde is given or inherited. */
  string: (): Serde<string> => STRING_SERDE,
  /** Java's `Long` as a number. Throws for a value that is not a safe integer. */
  long: (): Serde<number> => LONG_SERDE,
  /** Java's `Long` as a bigint. */
  bigint: (): Serde<bigint> => BIGINT_SERDE,
  /** A signed 32-bit integer. */
  integer: (): Serde<number> => INTEGER_SERDE,
  /** A signed 16-bit integer. */
  short: (): Serde<number> => SHORT_SERDE,
  double: (): Serde<number> => DOUBLE_SERDE,
  /** Rounds to single precision, and throws for a number outside its range. */
  float: (): Serde<number> => FLOAT_SERDE,
  boolean: (): Serde<boolean> => BOOLEAN_SERDE,
  /** A UUID in its text form of 36 characters, converted to lower case. */
  uuid: (): Serde<string> => UUID_SERDE,
  bytes: (): Serde<Buffer> => BYTES_SERDE,
  /** For keys or values that are always null. */
  void: (): Serde<null> => VOID_SERDE,
  /**
   * UTF-8 JSON. An integer outside the safe range is a `bigint`. Throws for a decimal that would be
   * rounded, and for a `Set`, `Map` or `NaN` at any depth.
   */
  json: <T = unknown>(options: StructuredSerdeOptions<T> = {}): Serde<T> => jsonSerde(options),
  /** Standard MessagePack. Unlike JSON, it preserves dates and buffers. */
  msgpack: <T = unknown>(options: StructuredSerdeOptions<T> = {}): Serde<T> =>
    msgpackSerde(options),
  /** Lets `serde` replace invalid text and round numbers, as Java's do, without an error or warning. */
  lossy: <T>(serde: Serde<T>): Serde<T> => lossySerde(serde),
  /** Adds null to the type, for a topic with null keys or tombstones. The bytes do not change. */
  nullable: <T>(serde: Serde<T>): Serde<T | null> => {
    checkSerde('The argument of Serdes.nullable()', serde)
    return serde
  },
} as const
