// Compares every transform and predicate with vectors that tools/connect-vectors recorded from
// Apache Kafka's. Each line of the vectors is one configuration.
import { describe, expect, it } from 'vitest'
import type { Plugin, SinkRecord } from '../../../../connect/api/plugin-types.ts'
import { transformPlugins } from '../../../../connect/transforms/builtin-transforms.ts'
import {
  expectedError,
  ourError,
  recordTexts,
  readVectors,
  VectorReader,
  type EncodedRecord,
  type VectorError,
} from '../../../support/connect/connect-vectors.ts'

type Result = null | boolean | EncodedRecord | VectorError

interface Vectors {
  readonly records: Readonly<Record<string, EncodedRecord>>
  readonly cases: readonly {
    readonly className: string
    readonly config: Readonly<Record<string, string>>
    readonly results?: Readonly<Record<string, Result>>
    readonly error?: string
    readonly message?: string
  }[]
  readonly schemas: ConstructorParameters<typeof VectorReader>[0]
}

interface Compared {
  readonly ours: unknown
  readonly theirs: unknown
}

const FILES = [
  'cast',
  'drop-headers',
  'extract-field',
  'filter',
  'flatten',
  'header-from',
  'hoist-field',
  'insert-field',
  'insert-header',
  'mask-field',
  'predicates',
  'regex-router',
  'replace-field',
  'set-schema-metadata',
  'timestamp-converter',
  'timestamp-router',
  'value-to-key',
]

describe.each(FILES)('%s', (file) => {
  const { records, cases, schemas } = readVectors<Vectors>(`transforms/${file}`)
  const reader = new VectorReader(schemas)
  const inputs = Object.entries(records).map(
    ([name, encoded]) => [name, reader.record(encoded, null)] as const,
  )

  it.each(cases.map((each) => [titleOf(each), each] as const))('%s', (_title, vector) => {
    const plugin = transformPlugins.find(({ className }) => className === vector.className)!
    const { ours, theirs } = compared(plugin, vector)
    expect(ours).toEqual(theirs)
  })

  function compared(plugin: Plugin, vector: Vectors['cases'][number]): Compared {
    const { config, results, error, message = '' } = vector
    if (error !== undefined || results === undefined) {
      const expected = { error: error ?? '', message }
      return {
        ours: outcome(() => makerOf(plugin, config), expected),
        theirs: expectedError(expected),
      }
    }
    const run = makerOf(plugin, config)
    const ours = inputs.map(([name, input]) => {
      const expected = results[name]!
      return [name, outcome(() => run(input), isError(expected) ? expected : null)]
    })
    const theirs = inputs.map(([name, input]) => [name, read(results[name]!, input)])
    return { ours: Object.fromEntries(ours), theirs: Object.fromEntries(theirs) }
  }

  function read(result: Result, input: SinkRecord): unknown {
    if (result === null || typeof result === 'boolean') return result
    return isError(result) ? expectedError(result) : recordTexts(reader.record(result, input))
  }
})

function isError(result: Result): result is VectorError {
  return result !== null && typeof result === 'object' && 'error' in result
}

function titleOf(vector: Vectors['cases'][number]): string {
  const settings = Object.entries(vector.config).map(([name, value]) => `${name}=${value}`)
  return `${vector.className.split('.').at(-1)} ${settings.join(' ')}`
}

function makerOf(
  plugin: Plugin,
  config: Readonly<Record<string, string>>,
): (record: SinkRecord) => unknown {
  if (plugin.kind === 'predicate') {
    const predicate = plugin.create(config)
    return (record) => predicate.test(record)
  }
  if (plugin.kind !== 'transform') throw new Error(`${plugin.className} is no transform`)
  const transform = plugin.create(config)
  return (record) => {
    const changed = transform.apply(record)
    return changed === null ? null : recordTexts(changed)
  }
}

function outcome(run: () => unknown, expected: VectorError | null): unknown {
  try {
    return run()
  } catch (error) {
    return ourError(error, expected)
  }
}
