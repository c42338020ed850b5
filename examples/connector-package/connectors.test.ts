// Each test starts a real worker in this process, with an in-memory Kafka and a virtual clock.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import { startConnector } from 'kafkette/connect/testing'
import { warningSink, weatherSource } from './index.ts'

describe('the weather source', () => {
  const options = {
    plugins: [weatherSource],
    config: { 'connector.class': 'WeatherSource', stations: 'Ulm,Bern', 'tasks.max': 5 },
  }

  it('produces one reading per second for each station', async () => {
    const source = await startConnector(options)
    onTestFinished(() => source.stop())
    const readings = await source.waitForRecords(20, 'weather')
    expect(readings[0]).toMatchObject({ key: 'Ulm', value: { station: 'Ulm', number: 1 } })
    expect(source.status().tasks).toHaveLength(2)
  })

  it('loses no reading when its worker is killed', async () => {
    const source = await startConnector(options)
    await source.waitForRecords(15)
    source.kill()
    await source.start()
    const readings = await source.waitForRecords(40)
    await source.stop()
    const ulm = readings.filter(({ key }) => key === 'Ulm')
    const numbers = new Set(ulm.map(({ value }) => (value as { number: number }).number))
    expect([...numbers]).toEqual(Array.from({ length: numbers.size }, (_, index) => index + 1))
  })
})

describe('the warning sink', () => {
  const folder = mkdtempSync(join(tmpdir(), 'warnings-'))
  const file = join(folder, 'warnings.txt')
  afterAll(() => rmSync(folder, { recursive: true }))

  it('writes warnings, and sends invalid readings to the dead letter queue', async () => {
    const sink = await startConnector({
      plugins: [warningSink],
      config: {
        ...{ 'connector.class': 'WarningSink', topics: 'weather', file, 'max.celsius': 25 },
        ...{ 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'weather-dlq' },
      },
    })
    onTestFinished(() => sink.stop())
    sink.send(
      { value: { station: 'Ulm', celsius: 31.24 } },
      { value: { station: 'Bern', celsius: 12 } },
      { value: { station: 'Rome' } },
    )
    await sink.processed()
    expect(readFileSync(file, 'utf8')).toBe('Ulm: 31.2\n')
    expect(sink.deadLetters()).toMatchObject([{ value: { station: 'Rome' } }])
  })
})
