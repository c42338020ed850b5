// Decides which missing records count against connectors, whose input never stops during a run.
import type { Item } from '../record-id.ts'
import type { Delivery } from './delivery.ts'

/**
 * `isDue` selects the inputs that must arrive. Later inputs only
 * push those out of a connector's buffers, as for a sink that writes a file per 1,000 records.
 */
export function refineDeliveries(
  deliveries: readonly Delivery[],
  isDue: (input: Item) => boolean,
): readonly Delivery[] {
  const { delivered: inTopic, destroyed = [] } =
    deliveries.find(({ target }) => !target.isSink) ?? {}
  const copies = new Map(inTopic?.map(({ id, outputs }) => [id, outputs[0] as Item]))
  // A source may start at the current position, so only what follows its first record counts.
  const firsts = [inTopic?.[0], destroyed[0]].flatMap((record) => record?.input.offset ?? [])
  const firstOffset = firsts.length === 0 ? 0 : Math.min(...firsts)
  const isRequired = (input: Item): boolean =>
    isDue(input) && (input.partition >= 0 || input.offset >= firstOffset)
  return deliveries.map((delivery) => {
    const followsSource = inTopic !== undefined && delivery.target.isSink
    const lost = delivery.lost.flatMap((record) => {
      if (!isRequired(record.input)) return []
      if (!followsSource || record.input.partition >= 0) return record
      // The sink is responsible only for records in the topic, and commits their offsets.
      const copy = copies.get(record.id)
      return copy === undefined ? [] : { ...record, input: copy, origin: record.input }
    })
    return { ...delivery, lost, inputs: delivery.inputs - (delivery.lost.length - lost.length) }
  })
}
