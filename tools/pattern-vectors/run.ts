// Records the results of java.util.regex in test/vectors/java-patterns.json. Use Java 17.
// Usage: node tools/pattern-vectors/run.ts [NUMBER_OF_RANDOM_PATTERNS]
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findJava } from '../../fixture/launch/apache-kafka/requirements.ts'
import { FIXED_CASES, randomCases } from './cases.ts'

const cases = [...FIXED_CASES, ...randomCases(Number(process.argv[2] ?? 400))]
const output = execFileSync(
  findJava(process.env),
  [join(import.meta.dirname, 'PatternVectors.java')],
  {
    input: cases.map((fields) => fields.map(encodeURIComponent).join(' ')).join('\n'),
    encoding: 'utf8',
    maxBuffer: Infinity,
  },
)
const lines = output
  .trim()
  .split('\n')
  .map((line) => JSON.stringify(JSON.parse(line)))
writeFileSync(
  join(import.meta.dirname, '../../test/vectors/java-patterns.json'),
  `[\n${lines.join(',\n')}\n]\n`,
)
