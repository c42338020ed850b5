/** Partition 0 is keyed by the topic name alone, and the others by `t-1`, `t-2` and so on. */
export function partitionKey(topic: string, partition: number): string {
  return partition === 0 ? topic : `${topic}-${partition}`
}
