import type { TaskPlanner } from '../../api/lazy-plugins.ts'
import type { ConnectorContext, Properties } from '../../api/plugin-types.ts'
import { hasErrorCode } from '../../../src/base/errors.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { intervalMs, offsetSyncsLocation, spread } from '../flow.ts'
import { SessionUser, type MirrorSession } from '../session.ts'
import { sourceSettings, type MirrorSourceValues } from '../settings.ts'
import { RemoteTopics } from './remote-topics.ts'

/** Maintains the remote topics, and divides their partitions among the tasks. */
export class MirrorSourceConnector extends SessionUser implements TaskPlanner {
  #properties: Properties = {}
  #topics: RemoteTopics | null = null

  async start(properties: Properties, context: ConnectorContext): Promise<void> {
    const values = sourceSettings.read(properties)
    if (!values.enabled) return
    const session = this.openSession(properties, values, context)
    const topics = new RemoteTopics(session, values)
    this.#properties = properties
    await session.start(context, async () => {
      await topics.checkClusters()
      if (values['emit.offset-syncs.enabled']) {
        const { side, topic } = offsetSyncsLocation(values)
        const setting = 'offset-syncs.topic.replication.factor'
        await session[side].ensureInternalTopic(topic, values[setting], setting)
      }
      const problem = await topics.refresh()
      // This affects every topic. Other problems must not hold up the topics that do work.
      if (problem !== null && hasErrorCode(problem.cause, 'INVALID_REPLICATION_FACTOR'))
        throw problem
      this.#topics = topics
      schedule(session, values, topics, context, problem !== null)
    })
  }

  taskConfigs(maxTasks: number): readonly Properties[] {
    const partitions = [...(this.#topics?.partitionCounts ?? [])].flatMap(([topic, length]) =>
      Array.from({ length }, (_, partition) => topicPartitionKey(topic, partition)),
    )
    const recreated = [...(this.#topics?.recreated ?? [])].join(',')
    return spread(partitions, maxTasks).map((assigned, index) => ({
      ...this.#properties,
      'task.assigned.partitions': assigned.join(','),
      ...(recreated !== '' && { 'task.recreated.topics': recreated }),
      'task.index': String(index),
    }))
  }
}

function schedule(
  session: MirrorSession,
  values: MirrorSourceValues,
  topics: RemoteTopics,
  context: ConnectorContext,
  isIncomplete: boolean,
): void {
  const refreshMs = intervalMs(
    values['refresh.topics.enabled'],
    values['refresh.topics.interval.seconds'],
  )
  const describe = (): string => JSON.stringify([...topics.partitionCounts, ...topics.recreated])
  session.repeat(isIncomplete ? 0 : refreshMs, refreshMs, async () => {
    const before = describe()
    const problem = await topics.refresh()
    if (describe() !== before) context.requestTaskReconfiguration()
    if (problem !== null) throw problem
  })
  const configsMs = intervalMs(
    values['sync.topic.configs.enabled'],
    values['sync.topic.configs.interval.seconds'],
  )
  if (configsMs !== null) session.repeat(0, configsMs, () => topics.syncConfigs())
  const aclsMs = intervalMs(
    values['sync.topic.acls.enabled'],
    values['sync.topic.acls.interval.seconds'],
  )
  if (aclsMs !== null) session.repeat(0, aclsMs, () => topics.syncAcls())
}
