// The names of Kafka's scripts, for the command line, for containers and for the CLI reference.
// A script needs no entry if a command has its name without "kafka-" and ".sh".

export interface ToolRun {
  readonly tool: string
  readonly args: readonly string[]
}

/** `problem` is one line, which says why there is no tool and what to do instead. */
export type ScriptTarget = ToolRun | { readonly problem: string }

/** A command that has another name. `preset` is an option that the script adds by default. */
interface Alias {
  readonly tool: string
  readonly preset?: { readonly option: string; readonly value: string }
}

const NO_ZOOKEEPER = 'Kafkette uses KRaft and has no ZooKeeper'
const REMOVED = 'Kafka has removed it'

export const MISSING_SCRIPTS: Readonly<Record<string, string>> = {
  'connect-plugin-path':
    'Plugins are JavaScript modules, which need no manifests; GET /connector-plugins lists those of a worker',
  'kafka-delegation-tokens':
    'Kafkette has no delegation tokens; create a SCRAM user with "kafkette configs"',
  'kafka-jmx':
    'JMX needs a JVM; for Prometheus metrics, pass --metrics-port to "kafkette server" or "kafkette start"',
  'kafka-metadata-shell':
    'Kafkette has no shell for the metadata log; print it with "kafkette dump-log --cluster-metadata-decoder --files FILE"',
  'kafka-replica-verification':
    'Kafka has deprecated it; "kafkette topics --describe --under-replicated-partitions" lists the replicas that are behind',
  'kafka-share-consumer-perf-test':
    'Kafkette has no performance test for share groups; run the Java tool against its brokers, or use "kafkette consumer-perf-test"',
  'kafka-verifiable-share-consumer':
    'Only the system tests of Kafka use it; to see deliveries, run "kafkette console-share-consumer --formatter-property print.delivery=true"',
  trogdor:
    'Trogdor needs a JVM; run workloads with "kafkette bench", and faults with "kafkette chaos"',
  'kafka-consumer-offset-checker': `${REMOVED}; use "kafkette consumer-groups --describe"`,
  'kafka-preferred-replica-election': `${REMOVED}; use "kafkette leader-election --election-type preferred"`,
  'kafka-replay-log-producer': `${REMOVED}; pipe "kafkette console-consumer" into "kafkette console-producer"`,
  'kafka-simple-consumer-shell': `${REMOVED}; use "kafkette console-consumer --partition N --offset N"`,
  'zookeeper-security-migration': `${NO_ZOOKEEPER}; skip this step`,
  'zookeeper-server-start': `${NO_ZOOKEEPER}; skip this step, and start a broker with "kafkette start"`,
  'zookeeper-server-stop': `${NO_ZOOKEEPER}; skip this step`,
  'zookeeper-shell': `${NO_ZOOKEEPER}; use "kafkette cluster list-endpoints", "kafkette topics" or "kafkette configs"`,
}

const SCHEMA_CLASSES = {
  avro: 'io.confluent.kafka.formatter.Avro',
  'json-schema': 'io.confluent.kafka.formatter.json.JsonSchema',
  protobuf: 'io.confluent.kafka.formatter.protobuf.Protobuf',
}

/** Apart from the first, these are Confluent's scripts. */
export const SCRIPT_ALIASES: Readonly<Record<string, Alias>> = {
  'kafka-server-start': { tool: 'server' },
  'schema-registry-start': { tool: 'schema-registry' },
  ...Object.fromEntries(
    Object.entries(SCHEMA_CLASSES).flatMap(([format, prefix]) => [
      [
        `kafka-${format}-console-producer`,
        {
          tool: 'console-producer',
          preset: { option: 'line-reader', value: `${prefix}MessageReader` },
        },
      ],
      [
        `kafka-${format}-console-consumer`,
        {
          tool: 'console-consumer',
          preset: { option: 'formatter', value: `${prefix}MessageFormatter` },
        },
      ],
    ]),
  ),
}

/** The main classes that tutorials and scripts pass to kafka-run-class. Their packages vary. */
export const MAIN_CLASSES: ReadonlyMap<string, string> = new Map([
  ['AclCommand', 'kafka-acls'],
  ['ConfigCommand', 'kafka-configs'],
  ['ConsoleConsumer', 'kafka-console-consumer'],
  ['ConsoleProducer', 'kafka-console-producer'],
  ['ConsumerGroupCommand', 'kafka-consumer-groups'],
  ['ConsumerOffsetChecker', 'kafka-consumer-offset-checker'],
  ['DumpLogSegments', 'kafka-dump-log'],
  ['EndToEndLatency', 'kafka-e2e-latency'],
  ['GetOffsetShell', 'kafka-get-offsets'],
  ['JmxTool', 'kafka-jmx'],
  ['MirrorMaker', 'kafka-mirror-maker'],
  ['ProducerPerformance', 'kafka-producer-perf-test'],
  ['SimpleConsumerShell', 'kafka-simple-consumer-shell'],
  ['TopicCommand', 'kafka-topics'],
  ['VerifiableConsumer', 'kafka-verifiable-consumer'],
  ['VerifiableProducer', 'kafka-verifiable-producer'],
])

/**
 * Resolves a name such as `topics`, `kafka-topics.bat` or `bin/kafka-topics.sh`. The caller checks
 * that the tool exists.
 */
export function resolveScript(path: string, args: readonly string[]): ScriptTarget {
  const name = path.replace(/^.*[/\\]/, '').replace(/\.(sh|bat)$/, '')
  const tool = name.replace(/^kafka-/, '')
  if (tool === 'run-class') return resolveClass(args)

  const reason = entryOf(MISSING_SCRIPTS, tool)
  if (reason !== undefined) return { problem: `${name} is not available. ${reason}` }

  const alias = entryOf(SCRIPT_ALIASES, tool) ?? { tool }
  const { preset } = alias
  if (preset === undefined || hasOption(args, preset.option)) return { tool: alias.tool, args }
  return { tool: alias.tool, args: [`--${preset.option}=${preset.value}`, ...args] }
}

function resolveClass([className = '', ...args]: readonly string[]): ScriptTarget {
  const script = MAIN_CLASSES.get(className.replace(/^(org\.apache\.)?kafka\.(\w+\.)+/, ''))
  if (script !== undefined) return resolveScript(script, args)

  const command = `kafka-run-class ${className}`.trim()
  return {
    problem: `${command} is not supported. Kafkette has no JVM; run the class with Java, and connect it to Kafkette's brokers`,
  }
}

function entryOf<T>(table: Readonly<Record<string, T>>, tool: string): T | undefined {
  const name = [tool, `kafka-${tool}`].find((each) => Object.hasOwn(table, each))
  return name === undefined ? undefined : table[name]
}

export function hasOption(args: readonly string[], ...names: readonly string[]): boolean {
  return args.some((word) => names.some((name) => isOption(word, name)))
}

export function isOption(word: string, name: string): boolean {
  return /^--?([^=]+)/.exec(word)?.[1] === name
}
