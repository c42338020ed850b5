// Every comparison with Java Debezium is imported here, so that only one Java worker starts.
import { writeFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { WorkerPair } from '../support/java-debezium.ts'
import { differencesBetween } from '../support/record-differences.ts'

const workers = await WorkerPair.start()
afterAll(() => workers.stop())

it('reports the fields that differ between the two workers', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'kafkette-lines-'))
  await using connector = await workers.run('lines', (side) => {
    const file = join(directory.path, side)
    writeFileSync(file, `same\n${side}\n`)
    return { 'connector.class': 'FileStreamSource', file, topic: 'lines' }
  })

  await connector.expectSameRecords('lines', { count: 1 })
  const { java, ours } = await connector.read('lines', 2)
  expect(differencesBetween(java, ours)).toEqual([
    'record 1: value.payload: Java has "java", Kafkette has "ours"',
  ])
  expect(differencesBetween(java, ours, ['value.payload'])).toEqual([])
})
