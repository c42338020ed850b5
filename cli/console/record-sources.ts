import type { UnknownName } from '../../src/base/config-def.ts'
import type { Client, ConsumerRecord, Properties, ShareRecord } from '../../src/client/index.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ConsumerPlan, ShareConsumerPlan } from './consumer-options.ts'

/** A share consumer's poll cannot be interrupted, so this bounds the delay after a signal. */
const SHARE_POLL_MS = 100

/** The consumer behind a console tool. */
export interface RecordSource<Item extends ConsumerRecord> {
  readonly unknownProperties: readonly UnknownName[]
  subscribe(): void
  poll(maxWaitMs: number): Promise<readonly Item[]>
  /** Ends the current poll early. */
  wakeup?(): void
  /** Called for each record that was printed or could not be formatted. */
  acknowledge?(record: Item, isPrinted: boolean): void
  /** Closes the consumer, so that the group reads the unprinted records again. */
  close(unprinted: readonly Item[], timeoutMs: number | undefined): Promise<void>
}

export function consumerSource(
  client: Client,
  properties: Properties,
  { from }: ConsumerPlan,
  io: ToolIo,
): RecordSource<ConsumerRecord> {
  const consumer = client.consumer(properties)

  /** The consumer keeps waiting, as Kafka's does, because the partition can still be added. */
  async function warnIfMissing(topic: string, partition: number): Promise<void> {
    // Polling reports an unknown topic or an unreachable broker.
    const metadata = await consumer.partitionsFor(topic).catch(() => null)
    const count = metadata?.partitions.length
    if (count === undefined || partition < count) return
    io.err(
      `warning: partition ${topic}-${partition} does not exist (the topic has ${count}), waiting for it`,
    )
  }

  return {
    unknownProperties: consumer.unknownProperties,
    subscribe() {
      if (from.kind === 'topic') return consumer.subscribe([from.topic])
      if (from.kind === 'include') return consumer.subscribe(from.pattern)

      const { topic, partition, startAt } = from
      consumer.assign([{ topic, partition }])
      if (startAt === 'earliest') consumer.seekToBeginning([{ topic, partition }])
      else if (startAt === 'latest') consumer.seekToEnd([{ topic, partition }])
      else consumer.seek({ topic, partition }, startAt)
      void warnIfMissing(topic, partition)
    },
    poll: (maxWaitMs) => consumer.poll(maxWaitMs),
    wakeup: () => consumer.wakeup(),
    close(unprinted, timeoutMs) {
      // Each partition ends up at its first unprinted record, so that the rest is not committed.
      for (const { topic, partition, offset } of unprinted.toReversed()) {
        consumer.seek({ topic, partition }, offset)
      }
      return consumer.close({ timeoutMs })
    },
  }
}

export function shareSource(
  client: Client,
  properties: Properties,
  { topic, acknowledgeType }: ShareConsumerPlan,
): RecordSource<ShareRecord> {
  const consumer = client.shareConsumer(properties)

  return {
    unknownProperties: consumer.unknownProperties,
    subscribe: () => consumer.subscribe([topic]),
    poll: (maxWaitMs) => consumer.poll(Math.min(maxWaitMs, SHARE_POLL_MS)),
    acknowledge: (record, isPrinted) =>
      consumer.acknowledge(record, isPrinted ? acknowledgeType : 'reject'),
    // Closing releases the records that were not acknowledged.
    close: (_unprinted, timeoutMs) => consumer.close({ timeoutMs }),
  }
}
