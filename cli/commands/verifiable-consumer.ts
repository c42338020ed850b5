import type { Properties } from '../../src/client/index.ts'
import { textOf } from '../argument-tool.ts'
import { overrideSettings } from '../console/client-settings.ts'
import type { ToolCommand } from '../kafka-tool.ts'
import { argument, type ArgumentTool } from '../options/argument-parser.ts'
import {
  BOOTSTRAP_SERVER,
  readConfigFile,
  verifiableCommand,
  type VerifiableRun,
} from '../verifiable/verifiable-tool.ts'

const RANGE_ASSIGNOR = 'org.apache.kafka.clients.consumer.RangeAssignor'

const TOOL: ArgumentTool = {
  name: 'verifiable-consumer',
  about: 'Consumes a topic in a group, and prints its rebalances, records and commits as JSON.',
  subcommands: [],
  oneOf: [BOOTSTRAP_SERVER],
  options: [
    argument('--topic', 'String', 'The topic to consume.', { isRequired: true }),
    argument('--group-protocol', 'String', 'Either classic or consumer. Default: classic.'),
    argument('--group-remote-assignor', 'String', 'The assignor of the consumer protocol.'),
    argument('--group-id', 'String', 'The consumer group.', { isRequired: true }),
    argument('--group-instance-id', 'String', 'The ID of a static member.'),
    argument('--max-messages', 'Integer', 'Exit after this many records. Default: no limit.'),
    argument('--session-timeout', 'Integer', 'In milliseconds; only for the classic protocol.'),
    { names: ['--verbose'], description: 'Print each record.' },
    { names: ['--enable-autocommit'], description: 'Commit periodically, not after each poll.' },
    argument('--close-timeout', 'Integer', 'In milliseconds. Default: 30000.'),
    argument('--reset-policy', 'String', 'The auto.offset.reset. Default: earliest.'),
    argument(
      '--assignment-strategy',
      'String',
      'The assignor class of the classic protocol. Default: RangeAssignor.',
    ),
    argument('--consumer.config', 'String', 'Deprecated: use --command-config.'),
    argument('--command-config', 'String', 'A properties file. The options override it.'),
  ],
}

export function verifiableConsumerCommand(): ToolCommand {
  const summary = 'Consume in a group, and print each event as JSON (kafka-verifiable-consumer.sh).'
  return verifiableCommand(TOOL, summary, consume)
}

async function consume(run: VerifiableRun): Promise<void> {
  const configured = readConfigFile(TOOL, 'consumer.config', run)
  const properties = overrideSettings(configured, propertiesOf(run), run.io)

  const { VerifiableConsumer } = await import('../verifiable/verifiable-consumer.ts')
  await new VerifiableConsumer(properties, run).run()
}

function propertiesOf({ values, io }: VerifiableRun): Properties {
  const protocol = (textOf(values, 'group-protocol') ?? 'classic').toLowerCase()
  const isClassic = protocol !== 'consumer'
  const unused = isClassic ? 'group-remote-assignor' : 'assignment-strategy'
  if (values.has(unused)) io.err(`warning: --${unused} is ignored with the ${protocol} protocol`)

  const settings = {
    'bootstrap.servers': textOf(values, 'bootstrap-server'),
    'group.protocol': protocol,
    'group.id': textOf(values, 'group-id'),
    'group.instance.id': textOf(values, 'group-instance-id'),
    'session.timeout.ms': textOf(values, 'session-timeout'),
    'enable.auto.commit': String(values.has('enable-autocommit')),
    'auto.offset.reset': textOf(values, 'reset-policy') ?? 'earliest',
    ...(isClassic
      ? { 'partition.assignment.strategy': textOf(values, 'assignment-strategy') ?? RANGE_ASSIGNOR }
      : { 'group.remote.assignor': textOf(values, 'group-remote-assignor') }),
  }
  return Object.fromEntries(
    Object.entries(settings).filter((entry): entry is [string, string] => entry[1] !== null),
  )
}
