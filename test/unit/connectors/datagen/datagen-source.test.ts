import { describe, expect, it } from 'vitest'
import { QUICKSTARTS } from '../../../../connectors/datagen/datagen-records.ts'
import { datagenSourcePlugin } from '../../../../connectors/datagen/datagen-source.ts'
import { startConnector } from '../../../../connectors/testing.ts'
import { record } from '../../platform/registry/formats/avro/avro-samples.ts'

const CONFIG = {
  'connector.class': 'io.confluent.kafka.connect.datagen.DatagenConnector',
  'kafka.topic': 't',
  'max.interval': 10,
}

describe('DatagenConnector', () => {
  it.each(Object.entries(QUICKSTARTS))('makes %s', async (quickstart, { key, schema }) => {
    await using source = await startConnector({
      config: { ...CONFIG, quickstart, iterations: 20 },
      worker: { 'value.converter.schemas.enable': true },
    })
    const records = await source.waitForRecords(20)
    for (const record of records) {
      const value = record.value as Record<string, unknown>
      expect(Object.keys(value)).toEqual(schema.fields.map(({ name }) => name))
      expect(record.key).toEqual(value[key])
    }
    expect(new Set(records.map(({ value }) => JSON.stringify(value))).size).toBeGreaterThan(10)
    await source.advance(5000)
    expect(source.records()).toHaveLength(20)
  })

  it('generates the same records from the same seed and resumes after a restart', async () => {
    const run = async (stopsAt: number | null): Promise<readonly unknown[]> => {
      const config = { ...CONFIG, quickstart: 'stock_trades', 'random.seed': 7 }
      const source = await startConnector({ config })
      if (stopsAt !== null) {
        await source.waitForRecords(stopsAt)
        await source.stop()
        await source.start()
      }
      const records = await source.waitForRecords(30)
      await source.stop()
      return records.slice(0, 30).map(({ value }) => value)
    }
    expect(await run(11)).toEqual(await run(null))
  })

  it('rejects unknown quickstarts and two sources of records', async () => {
    await expect(startConnector({ config: { ...CONFIG, quickstart: 'shoes' } })).rejects.toThrow(
      'String must be one of: orders, users',
    )
    const own = { ...CONFIG, quickstart: 'users', 'schema.string': '{}' }
    await expect(startConnector({ config: own })).rejects.toThrow('Set exactly one of')
    await expect(startConnector({ config: CONFIG })).rejects.toThrow('Set exactly one of')
  })

  it('accepts a quickstart in any letter case', async () => {
    await using source = await startConnector({ config: { ...CONFIG, quickstart: 'Stock_TRADES' } })
    expect((await source.waitForRecords(1))[0]?.value).toHaveProperty('symbol')
  })

  it('resumes a custom schema after a restart, with iterations inside arrays', async () => {
    const counter = { type: 'long', 'arg.properties': { iteration: { start: 1 } } }
    const schema = record(
      'R',
      ['id', counter],
      ['items', { type: 'array', items: counter }],
      ['text', 'string'],
    )
    const config = { ...CONFIG, 'schema.string': JSON.stringify(schema), 'schema.keyfield': 'id' }
    const run = async (stopsAt: number | null) => {
      await using source = await startConnector({ config })
      if (stopsAt !== null) {
        await source.waitForRecords(stopsAt)
        await source.stop()
        await source.start()
      }
      const records = await source.waitForRecords(12)
      return records.slice(0, 12).map(({ key, value }) => ({ key, value }))
    }
    const records = await run(5)
    expect(records).toEqual(await run(null))
    expect(records[11]).toMatchObject({ key: 12, value: { id: 12 } })
  })

  it.each([
    ['not valid JSON', { 'schema.string': '{' }],
    ['Cannot read', { 'schema.filename': 'missing.avsc' }],
    [
      'but the fields are a',
      { 'schema.string': JSON.stringify(record('R', ['a', 'int'])), 'schema.keyfield': 'b' },
    ],
  ])('fails validation with "%s"', async (message, settings) => {
    const reports = await datagenSourcePlugin.create().validate?.(settings)
    const errors: unknown = [expect.stringContaining(message)]
    expect(reports).toMatchObject([{ name: Object.keys(settings).at(-1), errors }])
  })
})
