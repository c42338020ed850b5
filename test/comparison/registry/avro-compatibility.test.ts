// Compares compatibility verdicts and canonical texts with Apache Avro's Java library.
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { downloadJars } from '../../../launch/apache-kafka/jars.ts'
import { findJava, MissingRequirementError } from '../../../launch/apache-kafka/requirements.ts'
import { LaunchedProcess, type Command } from '../../../launch/process/launched-process.ts'
import { parseAvroSchema } from '../../../registry/formats/avro/avro-schema.ts'
import { InvalidSchemaError, type ParsedSchema } from '../../../registry/formats/schema-format.ts'
import { SimRandom } from '../../../src/sim/sim-random.ts'
import { PairGenerator } from './avro-pairs.ts'

const SEED = 1
const PAIRS = 3000

interface Verdict {
  /** The canonical text of the reader and the writer, or `invalid`. */
  readonly texts: readonly string[]
  /** The type, path and detail of each incompatibility. */
  readonly errors: readonly (readonly string[])[]
}

const checker = await findChecker()

describe.skipIf(checker === null)('Avro compatibility', () => {
  it(`agrees with Apache Avro on generated schema pairs (seed ${SEED})`, async () => {
    const generator = new PairGenerator(SimRandom.ofSeed(SEED))
    const pairs: (readonly string[])[] = []
    while (pairs.length < PAIRS) {
      const pair = generator.next()
      if (!pair.some(requiresItself)) pairs.push(pair)
    }
    await using java = new LaunchedProcess(checker!, { maxOutputChars: 100_000_000 })
    java.child.stdin.end(pairs.map((pair) => JSON.stringify(pair)).join('\n'))
    const ours = pairs.map(check)
    await java.succeeded()
    const lines = java.stdout.trim().split('\n')
    const theirs = lines.map((line) => JSON.parse(line) as Verdict)

    expect(theirs).toHaveLength(PAIRS)
    for (const [index, pair] of pairs.entries()) {
      expect({ pair, ...ours[index] }).toEqual({ pair, ...theirs[index] })
    }
    const valid = theirs.filter(({ texts }) => !texts.includes('invalid'))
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

/** Java accepts a record that has no finite value. The registry deliberately rejects it. */
function requiresItself(text: string): boolean {
  const result = parse(text)
  return result instanceof InvalidSchemaError && result.message.includes('always contains itself')
}

function parse(text: string): ParsedSchema | InvalidSchemaError {
  try {
    return parseAvroSchema(text, { isNew: true })
  } catch (error) {
    if (error instanceof InvalidSchemaError) return error
    throw error
  }
}

/** Prints a warning and returns null if Java or Maven is not installed. */
async function findChecker(): Promise<Command | null> {
  const path = (name: string): string => fileURLToPath(new URL(name, import.meta.url))
  try {
    const java = findJava(process.env)
    const jars = await downloadJars(path('avro-pom.xml'), 'Apache Avro', process.env, console.warn)
    return [java, '-XX:TieredStopAtLevel=1', '-cp', `${jars}/*`, path('AvroChecker.java')]
  } catch (error) {
    if (!(error instanceof MissingRequirementError)) throw error
    console.warn(`Skipped: ${error.message}`)
    return null
  }
}
