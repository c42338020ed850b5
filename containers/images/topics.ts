import type { TopicOptions, TopicsOption } from '../../fixture/index.ts'
import type { Environment } from './service.ts'
import { splitList } from './variables.ts'

const TOPIC =
  /^(?!\.\.?(?::|$))([\w.-]{1,249})(?::([1-9]\d{0,3})(?::([1-9]\d{0,3})(?::(|(?:compact|delete)(?:,(?:compact|delete))?))?)?)?$/

export function isTopicsVariable(variable: string): boolean {
  return /^KAFKA_CREATE_TOPICS(_SEPARATOR)?$/.test(variable)
}

/**
 * Parses entries such as `orders:3:1:compact` in wurstmeister's `KAFKA_CREATE_TOPICS` or Debezium's
 * `CREATE_TOPICS`. As in those images, a malformed entry does not stop the broker.
 */
export function topicsFromVariable(
  env: Environment,
  variable: string,
  warn: (message: string) => void,
): TopicsOption {
  // The image assigns the separator to IFS, and its documentation writes a line break as $'\n'.
  const separators = (env[`${variable}_SEPARATOR`] || ',').replaceAll(/\$+'\\n'/g, '\n')
  const text = Array.from(env[variable] ?? '', (each) => (separators.includes(each) ? '\n' : each))
  const entries = splitList(text.join('').replaceAll(/["']/g, ''), '\n').flatMap((entry) => {
    const [, name, partitions, replicas, policy] = TOPIC.exec(entry) ?? []
    if (name === undefined) {
      warn(`${variable}: ignoring "${entry}"; expected name:partitions:replicas[:cleanup.policy]`)
      return []
    }
    const options: TopicOptions = {
      ...(partitions !== undefined && { partitions: Number(partitions) }),
      ...(replicas !== undefined && { replicationFactor: Number(replicas) }),
      ...(policy && { configs: { 'cleanup.policy': policy } }),
    }
    return [[name, options] as const]
  })
  return Object.fromEntries(entries)
}
