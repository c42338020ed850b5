// Compares `kafkette connect check` with the validation of Apache Kafka's worker.
// Usage: node tools/connect-check/compare.ts [--class PATTERN] [CONNECTOR-FILE...]
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import type { Properties } from '../../connect/api/plugin-types.ts'
import { checkConnectorFiles, type ConnectorFinding } from '../../connect/check/index.ts'
import type { ConfigInfos } from '../../connect/config/config-infos.ts'
import { connectorSettings } from '../../connect/config/connector-settings.ts'
import { bundledPlugins } from '../../connectors/index.ts'
import { readConnectorFile } from '../../src/real/connector-files/index.ts'
import { ADDRESS_SETTING, startJavaValidator, type JavaValidator } from './java-validator.ts'

interface Case {
  readonly title: string
  readonly config: Properties
}

/** `stricter`: only the check rejects a value, which may fail later in Java. */
type Outcome = 'agrees' | 'not checked' | 'needs a server' | 'stricter' | 'FALSE PASS'

const SAMPLES = join(import.meta.dirname, '../../test/connectors/samples.json')
const CONNECTION_ERROR =
  /Unable to connect|Error (?:while validating connector config|during connection validation)/
const NUMBERS = ['-2', '-1', '0', 'x', '3000000000']
/** Settings of the framework, which are added to one connector. */
const ADDITIONS: readonly Properties[] = [
  { 'errors.tolerance': 'ALL' },
  { 'errors.deadletterqueue.topic.name': 'orders' },
  { 'topics.regex': '(' },
  { 'consumer.override.max.poll.records': 'x' },
  { 'consumer.override.metrics.num.samples': 'x' },
  { 'consumer.override.max.poll.records': '0' },
  { 'consumer.override.group.id': 'connect-cluster' },
  { 'producer.override.linger.ms': 'x' },
  { 'exactly.once.support': 'required' },
  { 'transaction.boundary': 'connector' },
  { 'topic.creation.default.partitions': '1' },
  { 'topic.creation.default.partitions': '0', 'topic.creation.default.replication.factor': '1' },
  { 'topic.creation.default.partitions': '1', 'topic.creation.default.replication.factor': '1' },
  { 'topic.creation.groups': 'a' },
  { 'value.converter': 'JsonConverter', 'value.converter.decimal.format': 'text' },
  { 'value.converter': 'org.apache.kafka.connect.transforms.Filter' },
  { 'connector.class': 'FileStreamSink ' },
  { name: ' ' },
  { transforms: 'a', 'transforms.a.type': 'org.apache.kafka.connect.transforms.Filter ' },
  { transforms: 'a' },
  { transforms: 'a,a', 'transforms.a.type': 'org.apache.kafka.connect.transforms.Filter' },
  { transforms: 'a', 'transforms.a.type': 'org.apache.kafka.connect.transforms.Flatten' },
  { transforms: 'a', 'transforms.a.type': 'Filter', 'transforms.a.negate': 'true' },
  { transforms: 'a', 'transforms.a.type': 'Filter', 'transforms.a.predicate': 'p' },
  { predicates: 'p', 'predicates.p.type': 'TopicNameMatches' },
]

/** No offline check can verify an address or a login. */
function isAboutServer(name: string): boolean {
  return ADDRESS_SETTING.test(name) || /^database\.(?:user|password|dbname)$/.test(name)
}

/** Removes, empties and corrupts each setting, unless an earlier sample had the same one. */
function* mutateSample({ title, config }: Case, seen: Set<string>): Generator<Case> {
  yield { title, config }
  for (const [name, text] of Object.entries(config)) {
    const type = config[name.replace(/^(transforms\.[^.]+)\..*/, '$1.type')]
    const key = `${config['connector.class']} ${name} ${name.startsWith('transforms.') ? type : ''}`
    if (name === 'connector.class' || isAboutServer(name) || seen.has(key)) continue
    seen.add(key)
    const { [name]: _, ...rest } = config
    yield { title: `${title} without ${name}`, config: rest }
    for (const value of new Set(['', '-1', 'no such ( value', text.toUpperCase(), ` ${text} `])) {
      yield {
        title: `${title} with ${name}=${JSON.stringify(value)}`,
        config: { ...rest, [name]: value },
      }
    }
  }
}

/** Tries invalid values and every recommended value for each setting that Java defines. */
async function* mutateBaseline(java: JavaValidator, config: Properties): AsyncGenerator<Case> {
  const title = config['connector.class'] ?? ''
  yield { title, config }
  const infos = await java.validate(config)
  const [error] = errorsOf(infos)
  if (error !== undefined) throw new Error(`Java rejects the baseline of ${title}: ${error}`)
  for (const { definition, value } of typeof infos === 'string' ? [] : infos.configs) {
    const { name = '', type = '' } = definition ?? {}
    const isCommon =
      name !== 'tasks.max' &&
      (connectorSettings.source.keys.has(name) || connectorSettings.sink.keys.has(name))
    if (isCommon || /[^\w.-]|^$/.test(name) || isAboutServer(name)) continue
    const values = ['INT', 'LONG', 'SHORT'].includes(type)
      ? NUMBERS
      : ['no such ( value', ...(value?.recommended_values ?? [])]
    for (const text of values)
      yield {
        title: `${title} with ${name}=${JSON.stringify(text)}`,
        config: { ...config, [name]: text },
      }
  }
}

function errorsOf(result: ConfigInfos | string): readonly string[] {
  if (typeof result === 'string') return [result]
  // Confluent's converters are not available from Maven Central.
  const relevant = result.configs.filter(
    ({ value }) => !/Class +io\.confluent\./.test(value?.errors[0] ?? ''),
  )
  return relevant.flatMap(
    ({ value }) => value?.errors.slice(0, 1).map((error) => `${value.name}: ${error}`) ?? [],
  )
}

function outcomeOf(errors: readonly string[], findings: readonly ConnectorFinding[]): Outcome {
  const has = (...kinds: readonly ConnectorFinding['kind'][]): boolean =>
    findings.some(({ kind }) => kinds.includes(kind))
  if (errors.length === 0) return has('invalid') ? 'stricter' : 'agrees'
  if (has('invalid', 'task-fails')) return 'agrees'
  if (errors.every((error) => CONNECTION_ERROR.test(error))) return 'needs a server'
  return has('unchecked') ? 'not checked' : 'FALSE PASS'
}

const { values: flags, positionals } = parseArgs({
  options: { class: { type: 'string', default: '' } },
  allowPositionals: true,
})
const directory = mkdtempSync(join(tmpdir(), 'kafkette-check-'))
const counts = new Map<Outcome, number>()
await using cleanup = new AsyncDisposableStack()
cleanup.defer(() => rmSync(directory, { recursive: true }))
const java = cleanup.use(await startJavaValidator())

async function compare({ title, config }: Case): Promise<void> {
  const file = join(directory, 'connector.json')
  writeFileSync(file, JSON.stringify(config))
  const errors = errorsOf(await java.validate(config))
  const { connectors } = await checkConnectorFiles([file], { plugins: bundledPlugins })
  const findings = connectors.flatMap((each) => each.findings)
  const outcome = outcomeOf(errors, findings)
  counts.set(outcome, (counts.get(outcome) ?? 0) + 1)
  if (outcome === 'agrees') return
  const reason = errors[0] ?? findings.find(({ kind }) => kind === 'invalid')?.message ?? ''
  console.log(`${outcome}: ${title}: ${reason.replaceAll(/\s+/g, ' ').slice(0, 240)}`)
}

const isSelected = (config: Properties): boolean =>
  new RegExp(flags.class).test(config['connector.class'] ?? '')
const seen = new Set<string>()
let sampleCount = 0
for (const path of positionals.length === 0 ? [SAMPLES] : positionals) {
  for (const { name, config } of (await readConnectorFile(path, console.warn)).connectors) {
    if (!isSelected(config) || (await java.definitions(config['connector.class'] ?? '')) === null)
      continue
    sampleCount += 1
    // Without a name, a file is the body of a PUT request, whose URL has the name.
    seen.add(`${config['connector.class']} name `)
    for (const each of mutateSample({ title: name, config: java.localize(config) }, seen))
      await compare(each)
  }
}
for (const baseline of java.baselines.filter(isSelected)) {
  for await (const each of mutateBaseline(java, baseline)) await compare(each)
}
const FILE_CONNECTORS: readonly Properties[] = [
  { name: 'file', 'connector.class': 'FileStreamSink', topics: 'orders' },
  { name: 'file', 'connector.class': 'FileStreamSource', topic: 'orders' },
]
for (const base of FILE_CONNECTORS.filter(isSelected)) {
  for (const added of ADDITIONS) {
    await compare({
      title: `${base['connector.class']} with ${JSON.stringify(added)}`,
      config: { ...base, ...added },
    })
  }
}
console.log(`${sampleCount} samples and their mutations:`, Object.fromEntries(counts))
process.exitCode = counts.has('FALSE PASS') ? 1 : 0
