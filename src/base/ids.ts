/**
 * A weakly branded number. A plain number is assignable to each of these types, but they are not
 * assignable to each other, so an offset cannot be passed as a timestamp. Values are safe integers,
 * except that `Long.MAX_VALUE` is `Infinity`.
 */
type Branded<Name extends string> = number & { readonly meaning?: Name }

export type Offset = Branded<'offset'>
export type TimestampMs = Branded<'timestampMs'>
export type BrokerId = Branded<'brokerId'>
export type LeaderEpoch = Branded<'leaderEpoch'>
export type ProducerId = Branded<'producerId'>
