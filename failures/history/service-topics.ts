import { isInternalTopic } from '../../src/base/topic-name.ts'
import type { RecordCell } from './traffic.ts'

/** The fixed ID of the metadata log's topic. */
export const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

/** The default names of the topics of Connect, the schema registry and MirrorMaker. */
const SERVICE_TOPICS =
  /^(?:connect-(?:configs|offsets|status)|_schemas|(?:mm2-.+|.+\.checkpoints)\.internal)$/

export function isInternal(topic: string): boolean {
  return isInternalTopic(topic) || SERVICE_TOPICS.test(topic)
}

/** A Connect config topic of any name holds passwords and keys, which must not reach a replay. */
export function isConnectSecret({ key, value }: Pick<RecordCell, 'key' | 'value'>): boolean {
  if (key === 'session-key') return true
  return /^(?:connector|task)-/.test(key ?? '') && value?.startsWith('{"properties":{') === true
}
