import { describe, expect, it } from 'vitest'
import { QUICKSTARTS } from '../../../../connectors/datagen/datagen-records.ts'
import { startConnector } from '../../../../connectors/testing.ts'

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

  it('rejects unknown quickstarts and custom schemas', async () => {
    await expect(startConnector({ config: { ...CONFIG, quickstart: 'shoes' } })).rejects.toThrow(
      'String must be one of: orders, users',
    )
    const own = { ...CONFIG, quickstart: 'users', 'schema.string': '{}' }
    await expect(startConnector({ config: own })).rejects.toThrow('schema.string is not supported')
  })
})
