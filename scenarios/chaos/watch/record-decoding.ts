import type { SchemaRegistry } from '../../../fixture/index.ts'
import { ReadRecord } from '../../../fixture/internal.ts'
import type { RecordContent } from '../../../failures/history/journal/index.ts'
import type { ConsumerRecord } from '../../../src/client/index.ts'
import { decodeItem, type Decode } from '../record-id.ts'

const UNSTORED = { partition: -1, offset: -1, leaderEpoch: -1, timestampMs: 0, headers: [] }

/** Loads the schemas of these records. The result decodes one as if it had been read from the topic. */
export async function loadSchemas(
  registry: SchemaRegistry,
  topic: string,
  records: readonly RecordContent[],
): Promise<Decode> {
  const recordOf = ({ keyBytes: key, bytes: value }: RecordContent): ConsumerRecord => {
    return { ...UNSTORED, topic, key, value, timestampType: 'CreateTime' }
  }
  const decoder = registry.decoder(topic)
  await decoder.load(records.map(recordOf))

  return (record) => {
    const { keyBytes, bytes } = decodeItem(new ReadRecord(recordOf(record), decoder))
    return { ...record, keyBytes, bytes }
  }
}
