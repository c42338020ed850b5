// Measures what the schema registry adds to a cluster, how fast it reloads its schemas, and the
// Avro converter against JsonConverter.
//
// New processes start one broker with one topic, with and without the registry. The times are
// median differences of PAIRS alternating pairs, and the memory is the RSS after garbage collection
// in 7 pairs. The reload is the median of 7 starts of `kafkette schema-registry`, until it serves
// the last of 10,000 Avro schemas with 10 to 19 fields. The converters take turns in nine rounds on
// a struct with ten fields, including a decimal, a timestamp and an array, with the schema already
// cached.
//
//   npm run bench registry [PAIRS] [BASELINE]
//
// PAIRS is 30 by default. BASELINE is the directory of a built checkout to compare a cluster
// without the registry with.
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { startCluster } from '../fixture/index.ts'
import { LaunchedProcess } from '../fixture/launch/process/launched-process.ts'
import { temporaryDirectory } from '../src/real/data-directory.ts'
import { buildPackage, BUILT_MAIN } from './support/contenders.ts'
import { compareConverters } from './support/converter-speed.ts'
import { median, rounded, type NamedFigures } from './support/figures.ts'
import { positiveInteger } from './support/options.ts'

const ROOT = resolve(import.meta.dirname, '..')
const ONCE = join(import.meta.dirname, 'support/registry-once.ts')
const SCHEMAS = 10_000
const VERSIONS = 10
const RELOADS = 7
const MEMORY_PAIRS = 7
const TIMEOUT_MS = 60_000

const [pairsText = '30', baseline] = process.argv.slice(3)
const pairs = positiveInteger(pairsText)
buildPackage()
console.table({
  'registry started': addedCost(ROOT, 'on'),
  'and its first request served': addedCost(ROOT, 'served'),
  'and its first Avro schema registered': addedCost(ROOT, 'used'),
  ...(baseline !== undefined && {
    'no registry, against the baseline': addedCost(resolve(baseline), 'off'),
  }),
})
console.table({ [`process start until ${SCHEMAS} schemas are served, ms`]: await reloadMs() })
console.table(await compareConverters())

/** The median difference between this build running `task` and `other` without a registry. */
function addedCost(other: string, task: string): NamedFigures {
  const difference = (figure: string, count: number, flags: readonly string[]): number => {
    const run = (root: string, name: string): number => {
      const entry = pathToFileURL(join(root, 'dist/fixture/index.js')).href
      const args = [...flags, '--disable-warning=ExperimentalWarning', ONCE, entry, name]
      const figures = JSON.parse(
        execFileSync(process.execPath, args, { encoding: 'utf8' }),
      ) as NamedFigures
      return figures[figure] ?? Number.NaN
    }
    // The first pair warms the code cache. The order within a pair alternates.
    const all = Array.from({ length: count + 1 }, (_, index) =>
      index % 2 === 0 ? run(ROOT, task) - run(other, 'off') : -run(other, 'off') + run(ROOT, task),
    )
    return rounded(median(all.slice(1)))
  }
  return {
    'added ms': difference('ms', pairs, []),
    // Any V8 flag slows down Node's own startup, so the memory has its own runs.
    'added MiB': difference('memoryMiB', MEMORY_PAIRS, ['--expose-gc']),
  }
}

/** Times `kafkette schema-registry`, from the start of its process until it returns the last ID. */
async function reloadMs(): Promise<number> {
  await using k = await startCluster({ registry: true, leaks: 'ignore', keepAlive: true })
  for (let index = 0; index < SCHEMAS; index += 1) {
    const fields = Array.from({ length: 10 + (index % VERSIONS) }, (_, field) => ({
      name: `field_${field}`,
      type: ['null', 'string'],
      default: null,
    }))
    const name = `Record${Math.floor(index / VERSIONS)}`
    await k.registry.register(name, { schema: { type: 'record', name, fields } })
  }
  await k.registry.instance(1).stop()
  const directory = temporaryDirectory()
  const file = join(directory, 'registry.properties')
  writeFileSync(
    file,
    `kafkastore.bootstrap.servers=${k.bootstrapServers}\nlisteners=http://127.0.0.1:0`,
  )
  const times: number[] = []
  while (times.length < RELOADS) times.push(await startMs(file))
  return rounded(median(times))
}

async function startMs(file: string): Promise<number> {
  const begunMs = performance.now()
  const args = [fileURLToPath(BUILT_MAIN), 'schema-registry', '--json', '--log-level=warn', file]
  await using registry = new LaunchedProcess([process.execPath, ...args])
  const [line] = await registry.waitForOutput(/.+\n/, 'stdout', TIMEOUT_MS)
  const { schemaRegistryUrl } = JSON.parse(line) as { schemaRegistryUrl: string }
  const response = await fetch(`${schemaRegistryUrl}/schemas/ids/${SCHEMAS}`)
  const text = await response.text()
  const ms = performance.now() - begunMs
  registry.child.stdin.end()
  await registry.wait(TIMEOUT_MS)
  if (!response.ok) throw new Error(`The last schema was not loaded: ${text}`)
  return ms
}
