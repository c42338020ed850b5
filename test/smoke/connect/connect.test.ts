import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { testCluster } from '../../support/fixture/fixture-clients.ts'

it('copies a file through a source connector, a topic and a sink connector', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-smoke-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const input = join(directory, 'input.txt')
  const output = join(directory, 'output.txt')
  writeFileSync(input, 'a\nb\n')

  const k = await testCluster({
    brokers: 1,
    connect: { workers: 1 },
    topics: { lines: { partitions: 1 } },
  })
  await k.connect.run({
    name: 'sink',
    'connector.class': 'FileStreamSink',
    topics: 'lines',
    file: output,
  })
  await k.connect.run({
    name: 'source',
    'connector.class': 'FileStreamSource',
    topic: 'lines',
    file: input,
  })

  await expect.poll(() => readFileSync(output, 'utf8').split(/\r?\n/)).toEqual(['a', 'b', ''])
})
