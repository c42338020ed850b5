// Tests the connector validation that depends on the worker. test/system/connect/connect-rest.test.ts
// compares the rest with Kafka Connect's responses.
import { describe, expect, it } from 'vitest'
import type {
  SourceConnector,
  SourceConnectorPlugin,
} from '../../../../connect/api/plugin-types.ts'
import { validateConnector } from '../../../../connect/config/validate-connector.ts'
import type { DistributedChecks } from '../../../../connect/config/validation-context.ts'
import { PluginVersionRange } from '../../../../connect/config/version-range.ts'
import { parseStandaloneConfig } from '../../../../connect/config/worker-config.ts'
import { builtinPlugins } from '../../../../connect/main/builtin-plugins.ts'
import { Plugins } from '../../../../connect/plugins/plugins.ts'
import { createWorkerLogger } from '../../../../connect/common/worker-event.ts'
import { ConfigDef } from '../../../../src/base/config-def.ts'

const SINK = { name: 'k', 'connector.class': 'FileStreamSink', topics: 't' }
const SOURCE = { name: 's', 'connector.class': 'my.Source' }
const GROUP: DistributedChecks = { workerGroup: 'connect-k', isExactlyOnce: true }

function sourcePlugin(responses: Partial<SourceConnector>): SourceConnectorPlugin {
  return {
    kind: 'source',
    className: 'my.Source',
    version: '1',
    config: new ConfigDef([]),
    create: () => ({ taskConfigs: () => [], ...responses }),
    createTask: () => {
      throw new Error('no task is made for a validation')
    },
  }
}

/** All errors, with the name of their setting. */
async function errorsOf(
  properties: Readonly<Record<string, string>>,
  distributed: DistributedChecks | null,
  { policy = 'All', source = {} }: { policy?: string; source?: Partial<SourceConnector> } = {},
): Promise<readonly string[]> {
  const worker = parseStandaloneConfig(
    {
      'bootstrap.servers': 'localhost:9092',
      'key.converter': 'String',
      'value.converter': 'String',
      'offset.storage.file.filename': 'f',
      'connector.client.config.override.policy': policy,
    },
    createWorkerLogger(() => undefined, null),
  )
  const plugins = new Plugins([...builtinPlugins, sourcePlugin(source)])
  const infos = await validateConnector(properties, { worker, plugins, distributed })
  const errors = infos.configs.flatMap(({ value }) =>
    value.errors.map((error) => `${value.name}: ${error}`),
  )
  expect(errors).toHaveLength(infos.error_count)
  return errors
}

describe('a validation', () => {
  it('keeps sinks out of the group of the workers', async () => {
    expect(await errorsOf(SINK, null)).toEqual([])
    expect(await errorsOf(SINK, GROUP)).toEqual([
      'name: Consumer group for sink connector named k conflicts with Connect worker group connect-k',
    ])
    const own = { ...SINK, 'consumer.override.group.id': 'connect-k' }
    expect((await errorsOf(own, GROUP))[0]).toContain('Consumer group connect-k conflicts')
    expect(await errorsOf({ ...SINK, 'consumer.override.group.id': 'g' }, GROUP)).toEqual([])
  })

  it('checks the requirements of exactly-once sources', async () => {
    const required = { ...SOURCE, 'exactly.once.support': 'REQUIRED' }
    const supported: Partial<SourceConnector> = { exactlyOnceSupport: () => 'supported' }
    expect(await errorsOf(required, GROUP, { source: supported })).toEqual([])
    expect(
      await errorsOf(required, { ...GROUP, isExactlyOnce: false }, { source: supported }),
    ).toEqual([
      'exactly.once.support: This worker does not have exactly-once source support enabled.',
    ])
    const responses: Partial<SourceConnector>[] = [
      {},
      { exactlyOnceSupport: () => 'unsupported' },
      {
        exactlyOnceSupport: () => {
          throw new Error('no idea')
        },
      },
    ]
    const texts = await Promise.all(
      responses.map(async (source) => (await errorsOf(required, GROUP, { source }))[0]),
    )
    expect(texts).toEqual([
      expect.stringContaining('does not implement the API'),
      expect.stringContaining('does not support exactly-once semantics'),
      expect.stringContaining('An unexpected error occurred during validation: no idea'),
    ])
    const boundary = { ...SOURCE, 'transaction.boundary': 'connector' }
    const defines: Partial<SourceConnector> = { canDefineTransactionBoundaries: () => true }
    expect(await errorsOf(boundary, GROUP, { source: defines })).toEqual([])
    expect((await errorsOf(boundary, GROUP))[0]).toContain(
      'connector-defined transaction boundaries',
    )
  })

  it('rejects client overrides that the policy forbids', async () => {
    const properties = { ...SINK, 'consumer.override.max.poll.records': '5' }
    expect(await errorsOf(properties, null, { policy: 'None' })).toEqual([
      "consumer.override.max.poll.records: The 'None' policy does not allow 'max.poll.records' to be overridden in the connector configuration.",
    ])
  })

  it('includes the connector’s own validation results', async () => {
    const source: Partial<SourceConnector> = {
      validate: () => [{ name: 'url', errors: ['is gone'], recommendedValues: ['http://a'] }],
    }
    expect(await errorsOf({ ...SOURCE, url: 'x' }, null, { source })).toEqual(['url: is gone'])
  })
})

it('version ranges use Maven syntax', () => {
  const includes = (range: string, version: string): boolean =>
    PluginVersionRange.parse(range)?.includes(version) ?? true
  expect(
    [
      ['1.0', '1.0'],
      ['1.0', '1.0.1'],
      ['[1.0,2.0)', '2.0'],
      ['[1.0,2.0)', '1.10'],
      ['(,1.0],[1.2,)', '1.1'],
      ['(,1.0],[1.2,)', '3'],
      ['[4.0,)', '4.0-rc1'],
      ['latest', '0.1'],
    ].map(([range, version]) => includes(range!, version!)),
  ).toEqual([true, false, false, true, false, true, false, true])
})
