import { unreachable } from '../../src/base/assert.ts'
import type { ConfigListener } from './config-store.ts'
import type { ConfigChange } from './config-replay.ts'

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
