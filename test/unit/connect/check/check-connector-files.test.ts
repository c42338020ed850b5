import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { checkConnector } from '../../../../connect/check/index.ts'
import { check, FILE_SINK, summaryOf } from './check-files.ts'
import { resolvedOf } from './rule-inputs.ts'

const UNNAMED = JSON.stringify({ 'connector.class': 'FileStreamSink', topics: 'a' })

it('warns of a shared name, but not of two connectors without names', async () => {
  expect(summaryOf(await check([FILE_SINK, FILE_SINK, UNNAMED, UNNAMED]))).toEqual([
    'doubtful name',
  ])
})

it('reports a malformed file even if there is no connector', async () => {
  expect(await check(['{'])).toMatchObject({ verdict: 'failed', connectors: [] })
})

it('allows no setting by default, not even one without a name', async () => {
  const file = JSON.stringify({ ...FILE_SINK, '': 'a' })
  expect((await check([file])).verdict).toBe('failed')
})

it('has no records for a class that is not a connector', async () => {
  const { definition } = resolvedOf({ 'connector.class': 'JsonConverter' })
  const worker = {
    properties: {},
    bundled: [],
    plugins: [],
    hasDefaultRegistry: false,
    registry: 'unused',
  }
  expect(await checkConnector(definition, worker)).toMatchObject({ verdict: 'failed', records: [] })
})

it("tolerates jars on plugin.path only in a worker's file, and a broken module nowhere", async ({
  onTestFinished,
}) => {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-check-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const worker = { 'plugin.path': directory }

  writeFileSync(join(directory, 'plugin.jar'), '')
  expect((await check([FILE_SINK], { worker })).verdict).toBe('passed')
  await expect(check([FILE_SINK], { workerOverrides: worker })).rejects.toMatchObject({
    code: 'CONFIG',
  })

  writeFileSync(join(directory, 'broken.mjs'), "throw new Error('no plugin')")
  await expect(check([FILE_SINK], { worker })).rejects.toThrow('no plugin')
})
