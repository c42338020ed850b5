// Compares compatibility verdicts and canonical texts with Apache Avro's Java library. A digest of its
// verdicts is recorded, and it runs again to explain a difference.
// @module-tag core
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { isDeepStrictEqual } from 'node:util'
import { describe, expect, it } from 'vitest'
import { downloadJars } from '../../../fixture/launch/apache-kafka/jars.ts'
import { findJava } from '../../../fixture/launch/apache-kafka/requirements.ts'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { parseAvroSchema } from '../../../platform/registry/formats/avro/avro-schema.ts'
import {
  InvalidSchemaError,
  type ParsedSchema,
} from '../../../platform/registry/formats/schema-format.ts'
import { SimRandom } from '../../../src/sim/sim-random.ts'
import { digest, Recording } from '../../../tools/recording.ts'
import { PairGenerator } from './avro-pairs.ts'

const SEED = 1
const PAIRS = 3000
const POM = fileURLToPath(new URL('avro-pom.xml', import.meta.url))
const CHECKER = fileURLToPath(new URL('AvroChecker.java', import.meta.url))

interface Verdict {
  /** The canonical text of the reader and the writer, or `invalid`. */
  readonly texts: readonly string[]
  /** The type, path and detail of each incompatibility. */
  readonly errors: readonly (readonly string[])[]
}

describe('Avro compatibility', () => {
  it(`agrees with Apache Avro on generated schema pairs (seed ${SEED})`, async () => {
    const generator = new PairGenerator(SimRandom.ofSeed(SEED))
    const pairs = Array.from({ length: PAIRS }, () => generator.next())
    const [, version] = /avro<\/artifactId>\s*<version>([\d.]+\.\d+)</.exec(
      readFileSync(POM, 'utf8'),
    )!
    const recording = new Recording<string>({
      name: 'avro',
      command: 'npm run compare:registry',
      sources: ['test/comparison/registry/{AvroChecker.java,avro-pom.xml}'],
      cases: pairs,
      release: `Apache Avro ${version}`,
    })
    const ours = pairs.map(check)
    let theirs: readonly Verdict[] | undefined
    const recorded = await recording.replay(async () => {
      theirs = await checkWithJava(pairs)
      return { verdicts: digest(theirs) }
    })
    const expected =
      digest(ours) === recorded['verdicts'] ? ours : (theirs ?? (await checkWithJava(pairs)))
    const first = ours.findIndex((verdict, index) => !isDeepStrictEqual(verdict, expected[index]))
    expect({ pair: pairs[first], ...ours[first] }).toEqual({
      pair: pairs[first],
      ...expected[first],
    })
    expect(digest(ours)).toBe(recorded['verdicts'])

    const valid = ours.filter(({ texts }) => !texts.includes('invalid'))
    const compatible = valid.filter(({ errors }) => errors.length === 0)
    expect(valid.length).toBeGreaterThanOrEqual(2000)
    expect(PAIRS - valid.length).toBeGreaterThan(50)
    expect(compatible.length).toBeGreaterThan(600)
    expect(valid.length - compatible.length).toBeGreaterThan(600)
    expect(new Set(valid.flatMap(({ errors }) => errors.map(([type]) => type)))).toEqual(
      new Set([
        'NAME_MISMATCH',
        'FIXED_SIZE_MISMATCH',
        'MISSING_ENUM_SYMBOLS',
        'READER_FIELD_MISSING_DEFAULT_VALUE',
        'TYPE_MISMATCH',
        'MISSING_UNION_BRANCH',
        'AMBIGUOUS_FIELD_ALIAS',
      ]),
    )
  })
})

function check(pair: readonly string[]): Verdict {
  const [reader, writer] = pair.map(parse).map((each) => (each instanceof Error ? null : each))
  const found = reader && writer ? reader.findIncompatibilities(writer, { reader: 'new' }) : []
  return {
    texts: [reader, writer].map((schema) => schema?.canonicalText ?? 'invalid'),
    // Java throws for an ambiguous alias, so it reports no path.
    errors: found.map(({ errorType, description, additionalInfo }) =>
      errorType === 'AMBIGUOUS_FIELD_ALIAS'
        ? [errorType]
        : [errorType, /path '([^']*)'/.exec(description)![1]!, additionalInfo!],
    ),
  }
}

function parse(text: string): ParsedSchema | InvalidSchemaError {
  try {
    return parseAvroSchema(text, { isNew: true })
  } catch (error) {
    if (error instanceof InvalidSchemaError) return error
    throw error
  }
}

async function checkWithJava(pairs: readonly (readonly string[])[]): Promise<readonly Verdict[]> {
  const jars = await downloadJars(POM, 'Apache Avro', process.env, console.warn)
  await using java = new LaunchedProcess(
    [findJava(process.env), '-XX:TieredStopAtLevel=1', '-cp', `${jars}/*`, CHECKER],
    { maxOutputChars: 100_000_000 },
  )
  java.child.stdin.end(pairs.map((pair) => JSON.stringify(pair)).join('\n'))
  await java.succeeded()
  const lines = java.stdout.trim().split('\n')
  return lines.map((line) => JSON.parse(line) as Verdict)
}
