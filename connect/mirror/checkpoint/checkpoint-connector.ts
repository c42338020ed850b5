import type { TaskPlanner } from '../../api/lazy-plugins.ts'
import type { ConnectorContext, Properties } from '../../api/plugin-types.ts'
import { checkpointIntervalMs, intervalMs, policyOf, spread } from '../flow.ts'
import { SessionUser } from '../session.ts'
import { checkpointSettings } from '../settings.ts'
import { SourceGroups } from './source-groups.ts'

/** Finds the source's consumer groups, and divides them among the tasks. */
export class MirrorCheckpointConnector extends SessionUser implements TaskPlanner {
  #properties: Properties = {}
  #groups: readonly string[] = []

  async start(properties: Properties, context: ConnectorContext): Promise<void> {
    const values = checkpointSettings.read(properties)
    if (!values.enabled) return
    if (checkpointIntervalMs(values) === null) {
      if (!values['sync.group.offsets.enabled']) return
      return context.warn('sync.group.offsets.enabled has no effect without checkpoints')
    }
    const session = this.openSession(properties, values, context)
    const groups = new SourceGroups(session.source, values)
    this.#properties = properties
    await session.start(context, async () => {
      const topic = policyOf(values).checkpointsTopic(session.source.alias)
      const setting = 'checkpoints.topic.replication.factor'
      await session.target.ensureInternalTopic(topic, values[setting], setting)
      this.#groups = await groups.find()
      const refreshMs = intervalMs(
        values['refresh.groups.enabled'],
        values['refresh.groups.interval.seconds'],
      )
      session.repeat(refreshMs, refreshMs, async () => {
        const before = this.#groups.join(',')
        this.#groups = await groups.find()
        if (this.#groups.join(',') !== before) context.requestTaskReconfiguration()
      })
    })
  }

  taskConfigs(maxTasks: number): readonly Properties[] {
    return spread(this.#groups, maxTasks).map((assigned, index) => ({
      ...this.#properties,
      'task.assigned.groups': assigned.join(','),
      'task.index': String(index),
    }))
  }
}
