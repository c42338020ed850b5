// Compares every converter with vectors that tools/connect-vectors recorded from Apache Kafka's.
import { describe, expect, it } from 'vitest'
import type { HeaderConverter } from '../../../../connect/api/plugin-types.ts'
import { builtinPlugins } from '../../../../connect/main/builtin-plugins.ts'
import {
  dataText,
  expectedError,
  ourError,
  readVectors,
  schemaLine,
  VectorReader,
  type Encoded,
  type VectorError,
} from '../../../support/connect/connect-vectors.ts'

type Written = null | string | { readonly bytes: string } | VectorError
type Read = readonly [number | null, Encoded] | VectorError

interface Converter {
  readonly className: string
  readonly config: Readonly<Record<string, string>>
}

interface Vectors {
  readonly data: Readonly<Record<string, readonly [number | null, Encoded]>>
  readonly written: readonly (Converter & { results: Readonly<Record<string, Written>> })[]
  readonly read: readonly (Converter & { results: readonly (readonly [string, Read])[] })[]
  readonly schemas: ConstructorParameters<typeof VectorReader>[0]
}

/** Known differences from Kafka, keyed by converter and input. */
const OURS: Readonly<Record<string, string>> = {
  // Java prints an array's address, while our converter prints its contents.
  'storage.StringConverter bytes': 'any',
  'storage.StringConverter struct': 'any',
  // Without a schema, JavaScript cannot distinguish the integer 5 from a float.
  'converters.FloatConverter bare-i64': 'any',
  'converters.DoubleConverter bare-i64': 'any',
  // Kafka's converter throws a NullPointerException.
  'storage.SimpleHeaderConverter null': 'null with none',
}

const { data, written, read, schemas } = readVectors<Vectors>('converters')
const reader = new VectorReader(schemas)

describe('a converter writes what Kafka’s writes', () => {
  it.each(written.map((each) => [titleOf(each), each] as const))('%s', (_title, vector) => {
    const converter = converterOf(vector)
    const ours: Record<string, unknown> = {}
    const theirs: Record<string, unknown> = {}
    for (const [name, expected] of Object.entries(vector.results)) {
      const [schema, value] = data[name]!
      const isFailure = isError(expected)
      theirs[name] = isFailure ? expectedError(expected) : textOf(expected)
      ours[name] = outcome(isFailure ? expected : null, () => {
        const bytes = converter.fromConnectHeader(
          't',
          'h',
          reader.schema(schema),
          reader.value(value),
        )
        return bytes === null ? null : shown(bytes)
      })
    }
    expect(ours).toEqual(reviewed(vector, ours, theirs))
  })
})

describe('a converter reads what Kafka’s reads', () => {
  it.each(read.map((each) => [titleOf(each), each] as const))('%s', (_title, vector) => {
    const converter = converterOf(vector)
    const ours: Record<string, unknown> = {}
    const theirs: Record<string, unknown> = {}
    for (const [text, expected] of vector.results) {
      const isFailure = isError(expected)
      theirs[text] = isFailure
        ? expectedError(expected)
        : `${dataText(reader.value(expected[1]))} with ${schemaLine(reader.schema(expected[0]))}`
      ours[text] = outcome(isFailure ? expected : null, () => {
        const { schema, value } = converter.toConnectHeader('t', 'h', bytesOf(text))
        return `${dataText(value)} with ${schemaLine(schema)}`
      })
    }
    expect(ours).toEqual(reviewed(vector, ours, theirs))
  })
})

type Results = Readonly<Record<string, unknown>>

/** The expected results: Kafka's, except for the known differences. */
function reviewed({ className }: Converter, ours: Results, theirs: Results): Results {
  const entries = Object.entries(theirs).map(([name, result]) => {
    const known = OURS[`${className} ${name}`]
    return [name, known === undefined ? result : known === 'any' ? ours[name] : known]
  })
  return Object.fromEntries(entries)
}

function converterOf({ className, config }: Converter): HeaderConverter {
  const plugin = builtinPlugins.find((each) => each.className.endsWith(`.${className}`))!
  if (plugin.kind === 'header-converter') return plugin.create(config)
  if (plugin.kind === 'converter') return plugin.create(config, 'value')
  throw new Error(`${className} is no converter`)
}

function titleOf({ className, config }: Converter): string {
  const settings = Object.entries(config).map(([name, value]) => `${name}=${value}`)
  return [className, ...settings].join(' ')
}

function bytesOf(text: string): Buffer | null {
  if (text === '(null)') return null
  return text.startsWith('0x') ? Buffer.from(text.slice(2), 'hex') : Buffer.from(text)
}

function textOf(written: Exclude<Written, VectorError>): unknown {
  if (written === null) return null
  return shown(
    typeof written === 'string' ? Buffer.from(written) : Buffer.from(written.bytes, 'base64'),
  )
}

function shown(bytes: Buffer): string {
  const text = bytes.toString()
  return Buffer.from(text).equals(bytes) && !/\p{Cc}/u.test(text) ? text : bytes.toString('hex')
}

function isError(result: Written | Read): result is VectorError {
  return result !== null && typeof result === 'object' && 'error' in result
}

function outcome(expected: VectorError | null, run: () => unknown): unknown {
  try {
    return run()
  } catch (error) {
    return ourError(error, expected)
  }
}
