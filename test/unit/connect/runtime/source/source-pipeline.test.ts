import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { optionalSchema } from '../../../../../connect/api/data/schema.ts'
import { SILENT_CONTEXT } from '../../../../../connect/api/differences.ts'
import { sourceRecord } from '../../../../../connect/api/source-record.ts'
import { binaryConverterPlugins } from '../../../../../connect/converters/binary-converters.ts'
import { SimpleHeaderConverter } from '../../../../../connect/converters/simple-header-converter.ts'
import {
  keepsBytes,
  sourceStages,
  sourceWork,
  takeBytes,
} from '../../../../../connect/runtime/source/source-pipeline.ts'
import { runStages } from '../../../../../connect/runtime/stages.ts'

function converter(name: string) {
  const plugin = binaryConverterPlugins.find(({ className }) => className.endsWith(name))!
  return { className: plugin.className, instance: plugin.create({}, 'value', SILENT_CONTEXT) }
}

const OPTIONS = {
  transforms: [],
  keyConverter: converter('ByteArrayConverter'),
  valueConverter: converter('ByteArrayConverter'),
  headerConverter: { className: 'SimpleHeaderConverter', instance: new SimpleHeaderConverter() },
}
const BYTES = optionalSchema('BYTES')

describe('a source record of bytes', () => {
  it('skips the stages only if they would give the same result', async () => {
    const schema = fc.constantFrom(BYTES, BYTES, BYTES, optionalSchema('STRING'), null)
    const data = fc.constantFrom(null, Buffer.alloc(0), Buffer.from('bytes'), 'text')
    const headers = fc.constantFrom([], [], [{ key: 'h', schema: null, value: 'v' }])
    const fields = fc.record({
      keySchema: schema,
      key: data,
      valueSchema: schema,
      value: data,
      headers,
    })
    let skipped = 0

    await fc.assert(
      fc.property(fields, (each) => {
        const record = sourceRecord({ ...each, topic: 't', sourcePartition: {}, sourceOffset: {} })
        const taken = sourceWork(record)
        const expected = sourceWork(record)
        const isTaken = takeBytes(taken)
        if (isTaken) skipped += 1
        expect(isTaken && runStages(sourceStages(OPTIONS), expected)).toBe(isTaken)
        expect(taken).toEqual(expected)
      }),
      { numRuns: 500 },
    )
    expect(skipped).toBeGreaterThan(0)
  })

  it('needs the stages with a transform or another converter', () => {
    const transforms = [{ className: 'Drop', instance: { apply: () => null } }]
    const other = converter('LongConverter')
    const changes = [{}, { transforms }, { keyConverter: other }, { valueConverter: other }]
    const results = changes.map((change) => keepsBytes({ ...OPTIONS, ...change }))
    expect(results).toEqual([true, false, false, false])
  })
})
