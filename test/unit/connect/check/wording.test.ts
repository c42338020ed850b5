// The verdict decides the exit code, so it must not depend on the words of a message.
import { describe, expect, it } from 'vitest'
import { ConnectorSettings } from '../../../../connect/api/connector-settings.ts'
import type { AnyPlugin } from '../../../../connect/api/plugin-types.ts'
import { bundledPlugins } from '../../../../connectors/index.ts'
import { openSearchSettings } from '../../../../connectors/opensearch/opensearch-settings.ts'
import { debeziumTransformPlugin } from '../../../../connectors/debezium/transforms/transform-plugin.ts'
import { check, FILE_SINK, summaryOf, transforms, type Settings } from './check-files.ts'

const OPENSEARCH = {
  ...FILE_SINK,
  'connector.class': 'io.aiven.kafka.connect.opensearch.OpensearchSinkConnector',
  'connection.url': 'http://search.invalid:9200',
}

async function outcomeOf(
  settings: Settings,
  plugins: readonly AnyPlugin[] = bundledPlugins,
): Promise<readonly string[]> {
  const report = await check([settings], { plugins })
  return [report.verdict, ...summaryOf(report)]
}

it('fails an ignored setting of the OpenSearch sink after its reason is reworded', async () => {
  const { definition } = openSearchSettings
  const ineffective = definition.ineffective?.map((group) => ({
    ...group,
    reason: "Aiven's connector also lacks it.",
  }))
  const reworded = new ConnectorSettings({ ...definition, ineffective })
  const plugins = bundledPlugins.map((plugin) =>
    plugin.className.includes('.opensearch.')
      ? { ...plugin, notices: reworded.notices.bind(reworded) }
      : plugin,
  )

  const outcome = await outcomeOf({ ...OPENSEARCH, 'write.method': 'upsert' }, plugins)
  expect(outcome).toEqual(['failed', 'ignored write.method'])
})

describe.each([
  'No reason.',
  'Kafkette cannot read it either.',
  'The Java plugin has removed it, and rejects it too.',
])('with the reason "%s"', (reason) => {
  const settings = new ConnectorSettings({
    settings: {
      invalid: { type: 'string', default: '', check: (value) => (value === '' ? null : reason) },
    },
    ineffective: [
      { names: 'tuning', reason },
      { names: 'ignored', inJava: 'ignored', reason },
      { names: 'old', inJava: 'removed', reason },
    ],
    unsupported: [
      { names: 'missing', reason },
      { names: 'rejected', inJava: 'rejected', reason },
    ],
  })
  const plugin = debeziumTransformPlugin('Sample', settings, () => ({ apply: (record) => record }))

  it.each([
    ['invalid', 'failed', 'invalid transforms.t.invalid'],
    ['tuning', 'passed', 'note transforms.t.tuning'],
    ['ignored', 'failed', 'ignored transforms.t.ignored'],
    ['old', 'failed', 'removed transforms.t.old'],
    ['missing', 'incomplete', 'unchecked transforms.t.type'],
    ['rejected', 'failed', 'task-fails transforms.t.type'],
  ])('the setting "%s" gives the verdict %s', async (name, ...expected) => {
    const config = { ...FILE_SINK, ...transforms({ t: { type: plugin.className, [name]: 'x' } }) }
    expect(await outcomeOf(config, [plugin])).toEqual(expected)
  })
})

it.each([
  ['Kafkette(', 'failed', 'invalid transforms.t.regex'],
  ['\\X', 'incomplete', 'unchecked transforms.t.type', 'unchecked transforms.t.regex'],
])('gives the pattern %s, which its error quotes, the verdict %s', async (regex, ...expected) => {
  const router = transforms({ t: { type: 'RegexRouter', regex, replacement: 'a' } })
  expect(await outcomeOf({ ...FILE_SINK, ...router })).toEqual(expected)
})
