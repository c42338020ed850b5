import type { TaskPlanner } from '../api/lazy-plugins.ts'
import type {
  ConnectorContext,
  Properties,
  SourceRecord,
  SourceTask,
  SourceTaskContext,
} from '../api/plugin-types.ts'
import { present } from '../../src/base/assert.ts'
import { intervalMs } from './flow.ts'
import { encodeHeartbeat, internalRecord } from './records.ts'
import { HEARTBEATS_TOPIC } from './replication-policy.ts'
import { SessionUser } from './session.ts'
import { heartbeatSettings, type HeartbeatValues } from './settings.ts'

/** As in Kafka, `enabled=false` does not stop heartbeats: other flows replicate them. */
export class MirrorHeartbeatConnector extends SessionUser implements TaskPlanner {
  #taskConfigs: readonly Properties[] = []

  async start(properties: Properties, context: ConnectorContext): Promise<void> {
    const values = heartbeatSettings.read(properties)
    const session = this.openSession(properties, values, context)
    await session.start(context, async () => {
      const setting = 'heartbeats.topic.replication.factor'
      await session.target.ensureInternalTopic(HEARTBEATS_TOPIC, values[setting], setting)
      await session.target.close()
      this.#taskConfigs = heartbeatIntervalMs(values) === null ? [] : [properties]
    })
  }

  taskConfigs(): readonly Properties[] {
    return this.#taskConfigs
  }
}

/** Writes a heartbeat to the target cluster after each interval. */
export class MirrorHeartbeatTask implements SourceTask {
  #started: { readonly values: HeartbeatValues; readonly context: SourceTaskContext } | null = null

  start(properties: Properties, context: SourceTaskContext): void {
    this.#started = { values: heartbeatSettings.read(properties), context }
  }

  async poll(): Promise<readonly SourceRecord[] | null> {
    const { values, context } = present(this.#started, 'the started task')
    await context.sleep(present(heartbeatIntervalMs(values), 'the heartbeat interval'))
    if (context.signal.aborted) return null
    return [heartbeatRecord(values, context.nowMs())]
  }

  stop(): void {
    this.#started = null
  }
}

export function heartbeatRecord(values: HeartbeatValues, nowMs: number): SourceRecord {
  const { 'source.cluster.alias': source, 'target.cluster.alias': target } = values
  const partition = { sourceClusterAlias: source, targetClusterAlias: target }
  return internalRecord(HEARTBEATS_TOPIC, partition, encodeHeartbeat(source, target, nowMs), nowMs)
}

export function heartbeatIntervalMs(values: HeartbeatValues): number | null {
  return intervalMs(values['emit.heartbeats.enabled'], values['emit.heartbeats.interval.seconds'])
}
