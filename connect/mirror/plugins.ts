import { ConnectError } from '../api/errors.ts'
import { lazySourcePlugin } from '../api/lazy-plugins.ts'
import type { SourceConnector, SourceConnectorPlugin } from '../api/plugin-types.ts'
import { jsonText } from '../../src/base/exact-json.ts'
import {
  checkpointSettings,
  heartbeatSettings,
  PACKAGE,
  readsCommitted,
  sourceSettings,
} from './settings.ts'

/** Checks the offsets that a user submits through the REST API. A reset is always valid. */
function offsetCheck(
  keys: readonly string[],
  hasPosition: boolean,
): NonNullable<SourceConnector['alterOffsets']> {
  const isIndex = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 0
  return (_properties, offsets) => {
    for (const { partition, offset } of offsets) {
      if (offset === null) continue
      const wrong = keys.find((key) =>
        key === 'partition' ? !isIndex(partition[key]) : typeof partition[key] !== 'string',
      )
      if (wrong !== undefined) {
        const expected = wrong === 'partition' ? 'a non-negative integer' : 'a string'
        throw new ConnectError(
          `Source partition ${jsonText(partition)} must have ${expected} for "${wrong}"`,
        )
      }
      if (hasPosition ? isIndex(offset['offset']) : offset['offset'] === 0) continue
      const expected = hasPosition ? 'a non-negative integer' : 'the value 0'
      throw new ConnectError(`Source offset ${jsonText(offset)} must have ${expected} for "offset"`)
    }
    return true
  }
}

/** The connectors of MirrorMaker 2. Their implementations load on first use. */
export const mirrorPlugins: readonly SourceConnectorPlugin[] = [
  lazySourcePlugin({
    className: `${PACKAGE}.MirrorSourceConnector`,
    settings: sourceSettings,
    copiesBytes: true,
    tasks: async () => new (await import('./source/source-connector.ts')).MirrorSourceConnector(),
    loadTask: async () => new (await import('./source/source-task.ts')).MirrorSourceTask(),
    preview: async (properties) => (await import('./previews.ts')).previewSource(properties),
    exactlyOnceSupport: (properties) => (readsCommitted(properties) ? 'supported' : 'unsupported'),
    alterOffsets: offsetCheck(['cluster', 'topic', 'partition'], true),
  }),
  lazySourcePlugin({
    className: `${PACKAGE}.MirrorCheckpointConnector`,
    settings: checkpointSettings,
    copiesBytes: true,
    tasks: async () =>
      new (await import('./checkpoint/checkpoint-connector.ts')).MirrorCheckpointConnector(),
    loadTask: async () =>
      new (await import('./checkpoint/checkpoint-task.ts')).MirrorCheckpointTask(),
    preview: async (properties) => (await import('./previews.ts')).previewCheckpoint(properties),
    alterOffsets: offsetCheck(['group', 'topic', 'partition'], false),
  }),
  lazySourcePlugin({
    className: `${PACKAGE}.MirrorHeartbeatConnector`,
    settings: heartbeatSettings,
    copiesBytes: true,
    tasks: async () => new (await import('./heartbeat.ts')).MirrorHeartbeatConnector(),
    loadTask: async () => new (await import('./heartbeat.ts')).MirrorHeartbeatTask(),
    preview: async (properties) => (await import('./previews.ts')).previewHeartbeat(properties),
    alterOffsets: offsetCheck(['sourceClusterAlias', 'targetClusterAlias'], false),
  }),
]
