import type {
  SinkConnector,
  SinkConnectorPlugin,
  SinkRecord,
  SinkTask,
  SinkTaskContext,
  SourceConnector,
  SourceConnectorPlugin,
  SourceRecord,
  SourceTask,
  SourceTaskContext,
} from '../../../connect/api/plugin-types.ts'
import { ConfigDef } from '../../../src/base/config-def.ts'

/** A record for topic `t`, at offset `at` of the only source partition. */
export function sourceRecord(at: number, more: Partial<SourceRecord> = {}): SourceRecord {
  return {
    sourcePartition: { file: 'f' },
    sourceOffset: { at },
    topic: 't',
    kafkaPartition: null,
    keySchema: null,
    key: null,
    valueSchema: null,
    value: `v${at}`,
    timestampMs: null,
    headers: [],
    ...more,
  }
}

/** A source connector with scripted tasks. Its class name is `Scripted`. */
export function scriptedSource(
  poll: (
    context: SourceTaskContext,
  ) => readonly SourceRecord[] | null | Promise<readonly SourceRecord[] | null>,
  more: { readonly task?: Partial<SourceTask>; readonly connector?: Partial<SourceConnector> } = {},
): SourceConnectorPlugin {
  return {
    kind: 'source',
    className: 'test.ScriptedConnector',
    version: '1',
    config: new ConfigDef([]),
    create: () => ({ taskConfigs: () => [{}], ...more.connector }),
    createTask: () => {
      let context: SourceTaskContext | null = null
      return {
        start: (_properties, given) => {
          context = given
        },
        poll: () => poll(context!),
        stop: () => undefined,
        ...more.task,
      }
    },
  }
}

export function scriptedSink(
  put: (records: readonly SinkRecord[], context: SinkTaskContext) => void | Promise<void>,
  more: { readonly task?: Partial<SinkTask>; readonly connector?: Partial<SinkConnector> } = {},
): SinkConnectorPlugin {
  return {
    kind: 'sink',
    className: 'test.ScriptedConnector',
    version: '1',
    config: new ConfigDef([]),
    create: () => ({ taskConfigs: () => [{}], ...more.connector }),
    createTask: () => {
      let context: SinkTaskContext | null = null
      return {
        start: (_properties, given) => {
          context = given
        },
        put: (records) => put(records, context!),
        stop: () => undefined,
        ...more.task,
      }
    },
  }
}

/** Returns one batch per poll, then blocks forever. */
export function batches(
  ...all: (readonly SourceRecord[] | null)[]
): (context: SourceTaskContext) => Promise<readonly SourceRecord[] | null> {
  const left = [...all]
  return async (context) => {
    if (left.length > 0) return left.shift()!
    await context.sleep(1000)
    return null
  }
}
