import { describe, expect, it, onTestFinished } from 'vitest'
import {
  DataError,
  defineConfig,
  RetriableConnectError,
  sourceRecord,
  STRING_SCHEMA,
  type AnyPlugin,
  type AsyncConverterPlugin,
  type SinkRecord,
  type SinkTaskContext,
} from '../../../../connect/plugin-api.ts'
import {
  startConnector,
  type TestConnector,
  type TestSettings,
} from '../../../../connectors/testing.ts'

const BASE = { version: '1', config: defineConfig({}), create: () => ({ taskConfigs: () => [{}] }) }
const TOLERANT = { 'errors.tolerance': 'all', 'errors.retry.timeout': 600_000 }
const SINK = { ...TOLERANT, topics: 't', 'errors.deadletterqueue.topic.name': 'dlq' }

/** The text of a value selects how the converter treats it, until `isHealthy` is set. */
class Converters {
  readonly seen: string[] = []
  isHealthy = false
  closed = 0
  readonly plugin: AsyncConverterPlugin = {
    ...BASE,
    kind: 'converter',
    convertsHeaders: false,
    className: 'test.LaterConverter',
    create: () => ({
      fromConnectData: (_topic, _schema, value) =>
        this.#convert(value as string, Buffer.from(value as string)),
      toConnectData: (_topic, bytes) =>
        this.#convert(String(bytes), { schema: null, value: String(bytes) }),
      close: () => void (this.closed += 1),
    }),
  }

  #convert<T>(text: string, result: T): T | Promise<T> {
    const isFirst = !this.seen.includes(text)
    this.seen.push(text)
    if (this.isHealthy || text.startsWith('now')) return result
    if (text === 'hang') return new Promise(() => undefined)
    if (text === 'bad') return Promise.reject(new DataError('Bad value'))
    const isDown = text === 'down' || (text === 'flaky' && isFirst)
    return isDown ? Promise.reject(new RetriableConnectError('Down')) : Promise.resolve(result)
  }
}

function source(values: readonly string[]): AnyPlugin {
  let next = 0
  return {
    ...BASE,
    kind: 'source',
    className: 'test.Test',
    createTask: () => ({
      start: (_properties, context) => void (next = Number(context.offset({})?.['next'] ?? 0)),
      poll: async () => {
        if (next === values.length)
          return new Promise<null>((resolve) => setImmediate(resolve, null))
        return values.slice(next).map((value) =>
          sourceRecord({
            topic: 't',
            sourcePartition: {},
            sourceOffset: { next: ++next },
            valueSchema: STRING_SCHEMA,
            value,
          }),
        )
      },
      stop: () => undefined,
    }),
  }
}

function sink(put: (record: SinkRecord, context: SinkTaskContext) => void): AnyPlugin {
  let context: SinkTaskContext
  return {
    ...BASE,
    kind: 'sink',
    className: 'test.Test',
    createTask: () => ({
      start: (_properties, given) => void (context = given),
      put: (records) => records.forEach((record) => put(record, context)),
      stop: () => undefined,
    }),
  }
}

async function start(
  plugin: AnyPlugin,
  config: TestSettings,
): Promise<[TestConnector, Converters]> {
  const converters = new Converters()
  const connector = await startConnector({
    plugins: [plugin, converters.plugin],
    config: { 'connector.class': 'Test', 'value.converter': 'Later', ...config },
  })
  onTestFinished(() => connector.stop())
  return [connector, converters]
}

const raw = (...texts: string[]) => texts.map((text) => ({ value: Buffer.from(text) }))
const valuesOf = (records: readonly { value: unknown }[]) =>
  records.map(({ value }) => String(value))

describe('a converter that returns promises', () => {
  it('keeps the order of source records, retries and skips', async () => {
    const [connector] = await start(source(['a', 'now1', 'flaky', 'bad', 'now2']), TOLERANT)
    expect(valuesOf(await connector.waitForRecords(4))).toEqual(['a', 'now1', 'flaky', 'now2'])
  })

  it('keeps the order of sink records, and sends rejected ones to the dead letter queue', async () => {
    const received: SinkRecord[] = []
    const [connector] = await start(
      sink((record) => received.push(record)),
      SINK,
    )
    connector.send({ value: 'a' }, ...raw('now1', 'flaky', 'bad', 'now2'))
    await connector.processed()
    expect(valuesOf(received)).toEqual(['a', 'now1', 'flaky', 'now2'])
    expect(valuesOf(connector.deadLetters())).toEqual(['bad'])
  })

  it('fails the task if a rejection is not tolerated', async () => {
    const [connector] = await start(
      sink(() => undefined),
      { topics: 't' },
    )
    connector.send(...raw('bad'))
    await expect(connector.processed()).rejects.toThrow(/VALUE_CONVERTER.*Bad value/)
  })

  it.each(['hang', 'down'])('does not skip a sink record when the task stops: %s', async (text) => {
    const received: SinkRecord[] = []
    const [connector, converters] = await start(
      sink((record) => received.push(record)),
      SINK,
    )
    connector.send(...raw('a', text, 'now'))
    await connector.waitUntil('it is converting', () => converters.seen.includes(text))
    await connector.stop()
    expect(converters.closed).toBe(1)
    expect(connector.events.map(({ kind }) => kind)).not.toContain('task.abandoned')
    converters.isHealthy = true
    await connector.start()
    await connector.processed()
    expect(valuesOf(received)).toEqual(['a', text, 'now'])
    expect(connector.deadLetters()).toEqual([])
  })

  it.each(['hang', 'down'])(
    'does not skip a source record when the task stops: %s',
    async (text) => {
      const [connector, converters] = await start(source(['a', text, 'now']), TOLERANT)
      await connector.waitUntil('it is converting', () => converters.seen.includes(text))
      await connector.stop()
      expect(connector.sourceOffset({})).toEqual({ next: 1 })
      expect(converters.closed).toBe(1)
    },
  )

  it('serializes reported records in order', async () => {
    const report = (record: SinkRecord, { errantRecords }: SinkTaskContext): void => {
      void errantRecords!.report({ ...record, value: 'copy' }, new Error('No'))
      void errantRecords!.report(record, new Error('No'))
    }
    const [connector] = await start(sink(report), SINK)
    connector.send(...raw('now'))
    await connector.processed()
    expect(valuesOf(connector.deadLetters())).toEqual(['copy', 'now'])
  })

  it('does not commit past a reported record that cannot be serialized', async () => {
    const [connector] = await start(
      sink(
        (record, { errantRecords }) =>
          void errantRecords!.report({ ...record, value: 'bad' }, new Error('No')),
      ),
      SINK,
    )
    connector.send(...raw('now'))
    await expect(connector.processed()).rejects.toThrow('Bad value')
  })
})
