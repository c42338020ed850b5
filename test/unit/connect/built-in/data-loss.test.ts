// Sinks and transforms give Apache Kafka's result, but not silently if it loses data.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startConnector } from '../../../../connectors/testing.ts'

type Settings = Record<string, string>

const JSON_VALUES = {
  'value.converter': 'JsonConverter',
  'value.converter.schemas.enable': 'false',
}
const ROW =
  '{"schema":{"type":"struct","fields":[{"field":"a","type":"string"}]},"payload":{"a":"\\ud800"}}'

function transform(type: string, settings: Settings = {}): Settings {
  const all = { type: `org.apache.kafka.connect.transforms.${type}$Value`, ...settings }
  const entries = Object.entries(all).map(([name, value]) => [`transforms.t.${name}`, value])
  return { ...JSON_VALUES, transforms: 't', ...(Object.fromEntries(entries) as Settings) }
}

/** Sends one value to a sink, and returns what was reported. */
async function reportsOf(
  value: string | Buffer,
  settingsIn: (path: string) => Settings,
): Promise<readonly string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const sink = await startConnector({
    config: { topics: 't', ...settingsIn(join(directory, 'out')) },
  })
  sink.send({ value: Buffer.from(value) })
  await sink.processed()
  await sink.stop()
  const altered = sink.events.filter(({ kind }) => kind === 'record.altered')
  return altered.map(({ message }) => message)
}

it.each<[string | null, string | Buffer, Settings]>([
  ['not valid UTF-8', Buffer.of(0, 255), { 'value.converter': 'ByteArrayConverter' }],
  [null, 'é\uFFFD', { 'value.converter': 'ByteArrayConverter' }],
  ['unpaired surrogate', '"\\ud800"', JSON_VALUES],
  ['same flattened name', '{"a":{"b":1},"a.b":2}', transform('Flatten')],
  ['same name', '{"a":1,"b":2}', transform('ReplaceField', { renames: 'a:b' })],
  [null, '{"a":1,"b":2}', transform('ReplaceField', { renames: 'a:b,b:a' })],
  [
    'out of range',
    '9223372036854775807',
    transform('TimestampConverter', { 'target.type': 'unix', 'unix.precision': 'seconds' }),
  ],
])('a file sink reports %j', async (loss, value, settings) => {
  const reports = await reportsOf(value, (file) => ({
    'connector.class': 'FileStreamSink',
    file,
    ...settings,
  }))
  expect(reports.join()).toMatch(loss ?? /^$/)
})

it('a JDBC sink reports an unpaired surrogate', async () => {
  const reports = await reportsOf(ROW, (path) => ({
    'connector.class': 'JdbcSinkConnector',
    'connection.url': `jdbc:sqlite:${path}`,
    'auto.create': 'true',
    'value.converter': 'JsonConverter',
  }))
  expect(reports).toContainEqual(expect.stringContaining('an unpaired surrogate'))
})
