/**
 * A weakly branded number. A plain number is assignable to each of these types, but they are not
 * assignable to each other, so an offset cannot be passed as a timestamp. Values are safe integers,
 * except that `Long.MAX_VALUE` is `Infinity`.
 */
type Meaning<Name extends string> = number & { readonly meaning?: Name }

export type Offset = Meaning<'offset'>
export type TimestampMs = Meaning<'timestampMs'>
export type BrokerId = Meaning<'brokerId'>
export type LeaderEpoch = Meaning<'leaderEpoch'>
export type ProducerId = Meaning<'producerId'>
