// Decides which missing records count against connectors, whose input never stops during a run.
import type { Item } from '../record-id.ts'
import { describePosition, type Delivery } from '../verdict/delivery.ts'

/**
 * `required` has the positions of the inputs that must arrive, or is null for all. Later inputs only
 * push those out of a connector's buffers, as for a sink that writes a file per 1,000 records.
 */
export function refineDeliveries(
  deliveries: readonly Delivery[],
  required: ReadonlySet<string> | null,
): readonly Delivery[] {
  const inTopic = deliveries.find(({ target }) => !target.isSink)?.delivered
  const copies = new Map(inTopic?.map(({ id, outputs }) => [id, outputs[0] as Item]))
  // A source may start at the current position, so only what follows its first record counts.
  const firstOffset = inTopic?.[0]?.input.offset ?? 0
  const isRequired = (input: Item): boolean =>
    (required?.has(describePosition(input)) ?? true) &&
    (input.partition >= 0 || input.offset >= firstOffset)
  return deliveries.map((delivery) => {
    const followsSource = inTopic !== undefined && delivery.target.isSink
    const lost = delivery.lost.flatMap((record) => {
      if (!isRequired(record.input)) return []
      if (!followsSource || record.input.partition >= 0) return record
      // The sink is responsible only for records in the topic, and commits their offsets.
      const copy = copies.get(record.id)
      return copy === undefined ? [] : { ...record, input: copy }
    })
    return { ...delivery, lost, inputs: delivery.inputs - (delivery.lost.length - lost.length) }
  })
}

/** The missing inputs of a source that may still arrive, because no later input has. */
export function findNotOvertaken(deliveries: readonly Delivery[]): readonly Item[] {
  return deliveries.flatMap(({ lost, delivered }) => {
    const lastOffset = delivered.at(-1)?.input.offset ?? -1
    return lost
      .map(({ input }) => input)
      .filter(({ partition, offset }) => partition < 0 && offset > lastOffset)
  })
}

/**
 * A dead letter counts as delivered, so a sink that rejects everything loses nothing. Describes such
 * a sink. `earlier` has the positions of the inputs up to the end of the faults, which do not count.
 */
export function findRejectingSink(
  deliveries: readonly Delivery[],
  earlier: ReadonlySet<string>,
): string | null {
  for (const { target, delivered } of deliveries.filter((each) => !each.target.isFinal)) {
    const stored = delivered.filter(({ outputs }) =>
      outputs.some(({ topic }) => !target.isDeadLetter(topic)),
    )
    const outcome = `went to a dead letter topic instead of ${target.name}`
    if (stored.length === 0) {
      return `every record ${outcome}; pass --records with input that the connector accepts`
    }
    const isLate = ({ input }: { input: Item }): boolean => !earlier.has(describePosition(input))
    if (delivered.some(isLate) && !stored.some(isLate)) {
      return `every record after the last fault ${outcome}, so the connector may not have recovered`
    }
  }
  return null
}
