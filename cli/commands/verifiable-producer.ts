import { textOf } from '../argument-tool.ts'
import type { ToolCommand } from '../kafka-tool.ts'
import { argument, type ArgumentTool } from '../options/argument-parser.ts'
import {
  BOOTSTRAP_SERVER,
  readConfigFile,
  verifiableCommand,
  type VerifiableRun,
} from '../verifiable/verifiable-tool.ts'

const TOOL: ArgumentTool = {
  name: 'verifiable-producer',
  about: 'Produces the numbers 0, 1, 2 and so on, and prints the result of each send as JSON.',
  subcommands: [],
  oneOf: [BOOTSTRAP_SERVER],
  options: [
    argument('--topic', 'String', 'The topic to produce to.', { isRequired: true }),
    argument('--max-messages', 'Integer', 'Exit after this many records. Default: no limit.'),
    argument('--throughput', 'Integer', 'Records per second. Default: no limit.'),
    argument('--acks', 'Integer', '0, 1 or -1. Default: -1.', { choices: ['0', '1', '-1'] }),
    argument('--producer.config', 'String', 'Deprecated: use --command-config.'),
    argument('--message-create-time', 'Long', "The first record's timestamp, in epoch ms."),
    argument('--value-prefix', 'Integer', 'Put this number and a dot before each value.'),
    argument('--repeating-keys', 'Integer', 'Cycle through the keys 0 to N-1. Default: no keys.'),
    argument(
      '--command-config',
      'String',
      'A properties file. It overrides the options, and the default of retries=0.',
    ),
  ],
}

export function verifiableProducerCommand(): ToolCommand {
  const summary = 'Produce numbers, and print each result as JSON (kafka-verifiable-producer.sh).'
  return verifiableCommand(TOOL, summary, produce)
}

async function produce(run: VerifiableRun): Promise<void> {
  const properties = {
    'bootstrap.servers': textOf(run.values, 'bootstrap-server') ?? '',
    acks: textOf(run.values, 'acks') ?? '-1',
    retries: '0',
    ...readConfigFile(TOOL, 'producer.config', run),
  }

  const { VerifiableProducer } = await import('../verifiable/verifiable-producer.ts')
  await new VerifiableProducer(properties, run).run()
}
