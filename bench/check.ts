// Measures `kafkette connect check` on 100 connector files, from the start of its process to its
// exit. The samples are those of test/connectors/samples.json, repeated under new names. A pipeline
// is a Debezium source with three tables and a JDBC sink. The first run has no code cache, and the
// other figures are medians.
import { Command } from 'commander'
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Properties } from '../connect/api/index.ts'
import type { CheckReport } from '../connect/check/index.ts'
import { assert } from '../src/base/assert.ts'
import { WRITTEN_CACHES } from '../src/real/code-cache.ts'
import { temporaryDirectory } from '../src/real/data-directory.ts'
import { buildPackage, BUILT_MAIN } from './support/contenders.ts'
import { median, rounded, type NamedFigures } from './support/figures.ts'
import { positiveInteger } from './support/options.ts'
import { removeTree } from '../src/real/remove-files.ts'

const ROOT = join(import.meta.dirname, '..')
const FILES = 100
const RECORD = '{"id":1,"name":"a"}'
const AVRO: Properties = {
  'value.converter': 'io.confluent.connect.avro.AvroConverter',
  'value.converter.schema.registry.url': 'http://registry.invalid',
}

const { runs } = new Command('npm run bench check --')
  .description('Measure kafkette connect check on 100 files.')
  .option('--runs <number>', 'number of runs for each median', positiveInteger, 7)
  .parse(process.argv.slice(3), { from: 'user' })
  .opts<{ runs: number }>()
const samples = JSON.parse(
  readFileSync(join(ROOT, 'test/connectors/samples.json'), 'utf8'),
) as readonly Properties[]

buildPackage()
const directory = temporaryDirectory()
console.table({
  samples: measure((index) => ({ ...samples[index % samples.length] })),
  'JSON pipelines': measure(pipelineConfig),
  'Avro pipelines': measure((index) => ({ ...pipelineConfig(index), ...AVRO })),
})

function measure(configAt: (index: number) => Properties): NamedFigures {
  const files = Array.from({ length: FILES }, (_, index) => {
    const file = join(directory, `${index}.json`)
    writeFileSync(file, JSON.stringify({ ...configAt(index), name: `connector-${index}` }))
    return file
  })
  const medianMs = (args: readonly string[]): number =>
    median(Array.from({ length: runs }, () => timeCheck(args)))

  removeTree(join(ROOT, WRITTEN_CACHES))
  return {
    'first run, ms': rounded(timeCheck(files)),
    'later runs, ms': rounded(medianMs(files)),
    'with --record, ms': rounded(medianMs([...files, '--record', RECORD])),
  }
}

/** In milliseconds. */
function timeCheck(args: readonly string[]): number {
  const command = [fileURLToPath(BUILT_MAIN), 'connect', 'check', '--json', ...args]
  const startMs = performance.now()
  const { stdout, stderr } = spawnSync(process.execPath, command, { maxBuffer: Infinity })
  const elapsedMs = performance.now() - startMs

  assert(stdout.length > 0, `the check printed no report: ${stderr.toString()}`)
  const { connectors } = JSON.parse(stdout.toString()) as CheckReport
  assert(connectors.length === FILES, `only ${connectors.length} connectors were checked`)
  return elapsedMs
}

/** Each source is followed by the sink that reads its topics. */
function pipelineConfig(index: number): Properties {
  const prefix = `shop${Math.floor(index / 2)}`
  if (index % 2 === 0) {
    return {
      'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
      'database.hostname': `${prefix}.invalid`,
      'database.user': 'app',
      'database.dbname': 'shop',
      'plugin.name': 'pgoutput',
      'topic.prefix': prefix,
      'table.include.list': 'public.orders,public.items,public.customers',
      transforms: 'unwrap',
      'transforms.unwrap.type': 'io.debezium.transforms.ExtractNewRecordState',
    }
  }

  return {
    'connector.class': 'io.confluent.connect.jdbc.JdbcSinkConnector',
    'connection.url': `jdbc:postgresql://warehouse.invalid/${prefix}`,
    'topics.regex': String.raw`${prefix}\.public\..*`,
    'insert.mode': 'upsert',
    'pk.mode': 'record_key',
    'delete.enabled': 'true',
    'auto.create': 'true',
  }
}
