import { unreachable } from '../../src/base/assert.ts'
import type { RawConfigValues } from '../../src/base/config-validation.ts'
import type { Properties } from '../api/plugin-types.ts'
import type { TargetState } from '../common/run-state.ts'
import { configRecords, type ConfigRecord } from './config-records.ts'
import type { ConfigChange } from './config-replay.ts'
import type { ConfigListener, RestartRequest, SessionKey } from './config-store.ts'

/** Turns the writes of a `ConfigStore` into config topic records. */
export abstract class RecordConfigStore {
  putConnector(
    name: string,
    properties: RawConfigValues,
    target: TargetState | null,
  ): Promise<void> {
    const first = target === null ? [] : [configRecords.target(name, target)]
    return this.writeAsLeader('Error writing connector configuration to Kafka', [
      ...first,
      configRecords.connector(name, properties),
    ])
  }

  removeConnector(name: string): Promise<void> {
    return this.writeAsLeader('Error removing connector configuration from Kafka', [
      configRecords.connector(name, null),
      configRecords.target(name, null),
    ])
  }

  putTaskConfigs(name: string, configs: readonly Properties[]): Promise<void> {
    const tasks = configs.map((each, task) => configRecords.task({ connector: name, task }, each))
    // One write, so that another writer's task configs cannot come before the commit record.
    return this.writeAsLeader('Error writing task configurations to Kafka', [
      ...tasks,
      configRecords.commit(name, configs.length),
    ])
  }

  /** Any worker may write a target state. */
  putTarget(name: string, target: TargetState): Promise<void> {
    return this.writeAsAnyWorker('Error writing target state to Kafka', [
      configRecords.target(name, target),
    ])
  }

  putTaskCountRecord(name: string, taskCount: number): Promise<void> {
    return this.writeAsLeader('Error writing task count record to Kafka', [
      configRecords.taskCount(name, taskCount),
    ])
  }

  putSessionKey(key: SessionKey): Promise<void> {
    return this.writeAsLeader('Error writing session key to Kafka', [configRecords.sessionKey(key)])
  }

  putRestart(request: RestartRequest): Promise<void> {
    const record = configRecords.restart(request)
    return this.writeAsLeader(`Error writing ${record.key} to Kafka`, [record])
  }

  putLoggerLevel(namespace: string, level: string): Promise<void> {
    return this.writeAsAnyWorker('Error writing logger level to Kafka', [
      configRecords.loggerLevel(namespace, level),
    ])
  }

  /** `problem` is the error message for a failed write. */
  protected abstract writeAsLeader(problem: string, records: readonly ConfigRecord[]): Promise<void>

  protected writeAsAnyWorker(problem: string, records: readonly ConfigRecord[]): Promise<void> {
    return this.writeAsLeader(problem, records)
  }
}

export function notifyListener(
  listener: ConfigListener,
  change: ConfigChange,
  onIgnored: (reason: string) => void,
): void {
  switch (change.kind) {
    case 'connector':
      return listener.onConnector(change.name, change.properties)
    case 'tasks':
      return listener.onTaskConfigs(change.name)
    case 'target':
      return listener.onTarget(change.name)
    case 'session-key':
      return listener.onSessionKey(change.key)
    case 'restart':
      return listener.onRestart(change.request)
    case 'logger':
      return listener.onLoggerLevel(change.namespace, change.level)
    case 'ignored':
      return onIgnored(change.reason)
    default:
      return unreachable(change)
  }
}
