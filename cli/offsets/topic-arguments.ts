import { keyOf, partitionsOfTopics, type TopicPartition } from '../../src/base/topic-partition.ts'
import type { Admin } from '../../src/client/index.ts'
import { withPlainMessage, withJavaClass } from '../groups/group-action.ts'
import { ToolError, UsageError } from '../tool-errors.ts'

const UNKNOWN = 'org.apache.kafka.common.errors.UnknownTopicOrPartitionException'

/** `--topic` in the forms `t` and `t:0,1`. */
export interface TopicArguments {
  readonly partitions: readonly TopicPartition[]
  /** Topics given without partitions, which selects all of them. */
  readonly topics: readonly string[]
}

export function parseTopicArguments(texts: readonly string[]): TopicArguments {
  return {
    partitions: texts.filter((text) => text.includes(':')).flatMap(parsePartitions),
    topics: texts.filter((text) => !text.includes(':')),
  }
}

/** Resolves `--topic` to partitions, which must exist and have a leader. */
export async function resolvePartitions(
  admin: Admin,
  texts: readonly string[],
): Promise<readonly TopicPartition[]> {
  const { partitions, topics } = parseTopicArguments(texts)
  const named = [...new Set(partitions.map(({ topic }) => topic))]
  const described = [
    ...(topics.length === 0 ? [] : await withPlainMessage(admin.topics.describe(topics))),
    ...(named.length === 0 ? [] : await withJavaClass(admin.topics.describe(named))),
  ]
  const all = partitionsOfTopics(described)
  const wanted = [...partitions, ...all.filter(({ topic }) => topics.includes(topic))]
  const known = new Map(all.map((each) => [keyOf(each), each]))
  rejectIfAny(wanted, (each) => !known.has(keyOf(each)), 'do not exist', UNKNOWN)
  rejectIfAny(
    wanted,
    (each) => (known.get(keyOf(each))?.leader ?? -1) < 0,
    'have no leader',
    UNKNOWN,
  )
  return wanted.map(({ topic, partition }) => ({ topic, partition }))
}

function rejectIfAny(
  partitions: readonly TopicPartition[],
  isWrong: (partition: TopicPartition) => boolean,
  problem: string,
  javaClass: string,
): void {
  const wrong = partitions.filter(isWrong).map(keyOf)
  if (wrong.length > 0) {
    throw new ToolError(`The partitions "${wrong.join(',')}" ${problem}`, javaClass)
  }
}

function parsePartitions(text: string): readonly TopicPartition[] {
  const [topic = '', list = '', ...more] = text.split(':')
  if (list === '' || more.length > 0) {
    throw new UsageError(`Invalid topic arg '${text}', expected topic name and partitions`)
  }
  return list.split(',').map((id) => {
    if (/^[+-]?\d+$/.test(id)) return { topic, partition: Number(id) }
    throw new UsageError(`Invalid partition '${id}' specified in topic arg '${text}''`)
  })
}
