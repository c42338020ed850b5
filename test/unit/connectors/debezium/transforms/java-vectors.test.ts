// Compares the transforms with results that tools/connect-vectors recorded from Debezium 3.7.1, and
// for removed settings from earlier releases. Errors must occur in the same cases; their text differs.
import { describe, expect, it } from 'vitest'
import { ConnectError } from '../../../../../connect/api/errors.ts'
import type { Properties } from '../../../../../connect/api/plugin-types.ts'
import { debeziumTransformPlugins } from '../../../../../connectors/debezium/debezium-plugins.ts'
import { ConfigError } from '../../../../../src/base/errors.ts'
import { PatternError } from '../../../../../src/base/patterns/pattern-error.ts'
import {
  readVectors,
  recordTexts,
  VectorReader,
  type EncodedRecord,
  type VectorError,
} from '../../../../support/connect/connect-vectors.ts'

interface Vectors {
  readonly records: Readonly<Record<string, EncodedRecord>>
  readonly cases: readonly {
    readonly className: string
    readonly config: Properties
    /** Absent if Debezium rejects the configuration. */
    readonly results?: Readonly<Record<string, EncodedRecord | VectorError | null>>
  }[]
  readonly schemas: ConstructorParameters<typeof VectorReader>[0]
}

describe.each(['3.7.1', '3.6.1', '3.1.3', '1.9.7', '1.1.2'])('Debezium %s', (release) => {
  const { records, cases, schemas } = readVectors<Vectors>(`transforms/debezium-${release}`)
  // Strict mode follows 3.7.1. Otherwise removed settings have their last meaning.
  const context = { strict: release === '3.7.1', warn: () => undefined }
  const reader = new VectorReader(schemas)
  const titled = cases.map((each) => [each.className, JSON.stringify(each.config), each] as const)

  const rejected = titled.filter(([, , { results }]) => results === undefined)
  const accepted = titled.filter((each) => !rejected.includes(each))

  it.each(rejected)('%s rejects %s', (className, _settings, { config }) => {
    expect(() => pluginOf(className).create(config, context)).toThrow(ConfigError)
  })

  it.each(accepted)('%s %s', (className, _settings, { config, results }) => {
    pluginOf(className).create(config, context)
    const ours: Record<string, unknown> = {}
    const theirs: Record<string, unknown> = {}
    for (const [name, result] of Object.entries(results!)) {
      const input = reader.record(records[name]!, null)
      theirs[name] =
        result && ('error' in result ? 'an error' : recordTexts(reader.record(result, input)))
      try {
        // As in the recording, each record gets a new instance.
        const output = pluginOf(className).create(config, context).apply(input)
        ours[name] = output && recordTexts(output)
      } catch (error) {
        if (!(error instanceof ConnectError || error instanceof PatternError)) throw error
        ours[name] = 'an error'
      }
    }
    expect(ours).toEqual(theirs)
  })
})

function pluginOf(className: string) {
  return debeziumTransformPlugins.find((plugin) => plugin.className === className)!
}
