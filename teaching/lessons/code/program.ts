import type { CodeLanguage, CodeSample } from '../../model/round-code.ts'
import { code, type Fragment } from './fragment.ts'

export type CodeSamples = Readonly<Record<CodeLanguage, CodeSample>>

/** Each module, and the names for which a program imports it. */
type Modules = Readonly<Record<string, string>>

const NPM_MODULES: Modules = {
  'node:timers/promises': 'setTimeout',
  kafkajs: 'Kafka logLevel',
  '@kafkajs/confluent-schema-registry': 'SchemaRegistry',
  '@platformatic/kafka': 'Consumer',
  'kafkette/streams': 'KafkaStreams StreamsBuilder Suppressed TimeWindows',
}
const PYTHON_MODULES: Modules = {
  collections: 'Counter',
  threading: 'Thread',
  confluent_kafka:
    'AcknowledgeType Consumer ConsumerGroupTopicPartitions KafkaException Producer ShareConsumer TopicPartition',
  'confluent_kafka.admin':
    'AdminClient AlterConfigOpType ConfigEntry ConfigResource NewPartitions NewTopic',
  'confluent_kafka.schema_registry': 'Schema SchemaRegistryClient SchemaRegistryError',
  'confluent_kafka.schema_registry.avro': 'AvroSerializer',
  'confluent_kafka.serialization': 'SerializationContext',
}
const JAVA_PACKAGES: Modules = {
  'java.io': 'ByteArrayOutputStream',
  'java.net': 'URI',
  'java.net.http': 'HttpClient',
  'java.net.http.HttpRequest': 'BodyPublishers',
  'java.net.http.HttpResponse': 'BodyHandlers',
  'java.nio.file': 'Files',
  'java.time': 'Duration',
  'java.util': 'Map',
  'java.util.concurrent': 'ExecutionException',
  'com.fasterxml.jackson.databind': 'ObjectMapper',
  'org.apache.avro': 'SchemaBuilder',
  'org.apache.avro.generic': 'GenericRecord',
  'org.apache.avro.io': 'EncoderFactory',
  'org.apache.kafka.clients.admin': 'Admin',
  'org.apache.kafka.clients.consumer': 'KafkaConsumer KafkaShareConsumer OffsetAndMetadata',
  'org.apache.kafka.clients.producer': 'KafkaProducer',
  'org.apache.kafka.common': 'TopicPartition',
  'org.apache.kafka.common.config': 'ConfigResource',
  'org.apache.kafka.common.serialization': 'StringSerializer StringDeserializer',
  'org.apache.kafka.connect.mirror': 'RemoteClusterUtils',
  'org.apache.kafka.streams': 'KafkaStreams',
  'org.apache.kafka.streams.kstream': 'TimeWindows',
}
const MAVEN_ARTIFACTS: Modules = {
  'org.apache.kafka:kafka-clients': 'Admin',
  'org.apache.kafka:kafka-streams': 'KafkaStreams',
  'org.apache.kafka:connect-mirror-client': 'RemoteClusterUtils',
  'org.apache.avro:avro': 'SchemaBuilder',
  'com.fasterxml.jackson.core:jackson-databind': 'ObjectMapper',
}

/** One language's part of a round's fragments. */
interface Outline {
  /** The statements up to the endless fragment. */
  readonly body: string
  readonly loop: string | undefined
  /** The last client comes first. */
  readonly closes: readonly string[]
  /** Returns the opening comment, without comment markers. */
  readonly usage: (requirements: string, command: string) => string
}

/** Builds the shown lines and the full program from the same fragments. */
export function assemble(fragments: readonly Fragment[]): CodeSamples {
  const shown = fragments.filter(({ isShown }) => isShown)
  const sample = (language: CodeLanguage, write: (outline: Outline) => string): CodeSample => ({
    lines: paragraphs(shown, language),
    program: `${write(outlineOf(fragments, language))}\n`,
  })

  return {
    javascript: sample('javascript', writeJavaScript),
    python: sample('python', writePython),
    java: sample('java', writeJava),
  }
}

function outlineOf(fragments: readonly Fragment[], language: CodeLanguage): Outline {
  const finite = fragments.filter(({ isEndless }) => !isEndless)
  const loop = fragments.find(({ isEndless }) => isEndless)?.[language]
  const flags = new Set(fragments.flatMap(({ cluster }) => cluster ?? []))

  const start = flags.has('mirrored')
    ? 'Run it on a cluster to which MirrorMaker copies orders from primary:\n  KAFKA_BOOTSTRAP_SERVERS=backup:9092'
    : `With Kafkette installed, run it on a new cluster:\n  ${['npx kafkette start', ...flags, '--'].join(' ')}`

  return {
    body: paragraphs(finite, language),
    loop,
    closes: fragments.flatMap(({ close }) => close?.[language] ?? []).toReversed(),
    usage: (requirements, command) => code`
      ${requirements}
      ${start} ${command}
      ${loop !== undefined && 'Stop it with Ctrl-C.'}
      It does not reproduce the lesson's faults and timing.`,
  }
}

function writeJavaScript({ body, loop, closes, usage }: Outline): string {
  const endless = code`
    process.once('SIGINT', async () => {
      ${closes.join('\n')}
      process.exit()
    })

    ${loop ?? ''}`
  const main = code`
    const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')
    const kafka = new Kafka({ brokers, logLevel: logLevel.ERROR })

    ${body}

    ${loop === undefined ? closes.join('\n') : endless}`

  const imports = findImports(NPM_MODULES, main)
  const packages = imports.map(([name]) => name).filter((name) => !/^(node:|kafkette)/.test(name))

  return code`
    ${usage(`npm install ${packages.join(' ')}`, 'node round.mjs').replaceAll(/^/gm, '// ')}
    ${imports.map(([name, used]) => `import { ${used} } from '${name}'`).join('\n')}

    ${main}`
}

function writePython({ body, loop, closes, usage }: Outline): string {
  const endless = code`
    try:
        ${loop ?? ''}
    except KeyboardInterrupt:
        ${closes.join('\n') || 'pass'}`
  const main = code`
    servers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]

    ${body}

    ${loop === undefined ? closes.join('\n') : endless}`

  const modules = ['json', 'os', 'requests', 'time'].filter((name) => main.includes(`${name}.`))
  const imports = findImports(PYTHON_MODULES, main)
  const extras = main.includes('SchemaRegistryClient') ? '[avro]' : ''
  const install = `pip install "confluent-kafka${extras}"${modules.includes('requests') ? ' requests' : ''}`

  return code`
    ${usage(install, 'python round.py').replaceAll(/^/gm, '# ')}
    ${modules.map((name) => `import ${name}`).join('\n')}
    ${imports.map(([name, used]) => `from ${name} import ${used}`).join('\n')}

    ${main.trimEnd()}`
}

function writeJava({ body, loop, closes, usage }: Outline): string {
  const endless = code`
    try (${closes.toReversed().join('; ')}) {
      ${loop ?? ''}
    }`
  const main = code`
    var servers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

    ${body}

    ${loop === undefined ? closes.map((name) => `${name}.close();`).join('\n') : endless}`

  const imports = findImports(JAVA_PACKAGES, main).map(([name]) => `import ${name}.*;`)
  const artifacts = findImports(MAVEN_ARTIFACTS, main).map(([name]) => `\n  ${name}`)
  const install = `Needs Java 17, and these libraries with their dependencies in libs/:${artifacts.join('')}`

  return code`
    ${usage(install, 'java -cp "libs/*" Round.java').replaceAll(/^/gm, '// ')}
    ${imports.join('\n')}

    public class Round {
      public static void main(String[] args) throws Exception {
        ${main}
      }
    }`
}

function paragraphs(fragments: readonly Fragment[], language: CodeLanguage): string {
  return fragments.flatMap((fragment) => fragment[language] || []).join('\n\n')
}

/** Returns the modules that the source uses, each with a list of the used names. */
function findImports(modules: Modules, source: string): readonly (readonly [string, string])[] {
  const words = new Set(source.match(/\w+/g))

  return Object.entries(modules).flatMap(([module, names]) => {
    const used = names.split(' ').filter((name) => words.has(name))
    return used.length === 0 ? [] : [[module, used.join(', ')] as const]
  })
}
