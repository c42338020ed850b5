import type { Address } from '../../../src/ports/network.ts'
import { writeMessage, writeWrapper, type LegacyMessage } from '../../../src/wire/message-set.ts'
import { produceApi } from '../../../src/wire/messages/00-produce.ts'
import { fetchApi } from '../../../src/wire/messages/01-fetch.ts'
import { ask } from './raw-client.ts'

export const MESSAGE: LegacyMessage = {
  offset: 0,
  magic: 1,
  codec: 0,
  isLogAppendTime: false,
  timestamp: 1000,
  key: null,
  value: Buffer.from('v'),
}

export function messageSet(values: readonly string[], magic = 1, codec = 0): Buffer {
  const messages = Buffer.concat(
    values.map((value, offset) =>
      writeMessage({
        ...MESSAGE,
        offset,
        magic,
        timestamp: 1000 + offset,
        value: Buffer.from(value),
      }),
    ),
  )
  const wrapper = { ...MESSAGE, offset: values.length - 1, magic, codec }
  return codec === 0 ? messages : writeWrapper(wrapper, messages)
}

/** Produces to partition 0. */
export async function produceRaw(
  broker: Address,
  version: number,
  name: string,
  records: Buffer,
  acks = -1,
) {
  const topicData = [{ name, partitionData: [{ records }] }]
  const { responses } = await ask(broker, produceApi, version, { acks, timeoutMs: 5000, topicData })
  return responses[0]!.partitionResponses[0]!
}

/** Fetches from partition 0. */
export async function fetchRaw(
  broker: Address,
  version: number,
  topic: string,
  fetchOffset = 0,
  partitionMaxBytes = 1_000_000,
) {
  const topics = [{ topic, partitions: [{ fetchOffset, partitionMaxBytes }] }]
  const { responses } = await ask(broker, fetchApi, version, { topics })
  return responses[0]!.partitions[0]!
}
