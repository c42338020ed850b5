import { InvalidArgumentError, type Command } from 'commander'
import { ConfigError } from '../../src/base/errors.ts'
import { choiceOption, logFormatOption, logLevelOption } from '../log-flags.ts'
import { BriefHelpCommand } from '../help/brief-help-command.ts'
import { START_HELP } from '../help/brief-help.ts'
import { allowedHostOption, parsePort } from '../http-flags.ts'
import { setFileOption, tokenFileOption } from '../secret-input.ts'
import { singleFile } from '../input-file.ts'
import { addSetting } from '../option-values.ts'
import {
  advertisedHostOption,
  javaPluginPathOption,
  policyOption,
  registryOption,
  registryPortOption,
  registryVersionOption,
  securityOptions,
  traceOption,
} from '../start/cluster-flags.ts'
import type { StartFlags } from '../start/start-options.ts'
import { serviceOf } from '../start/ready-output.ts'
import { addServeOptions, serve } from '../start/serve.ts'

export function startCommand(): Command {
  const command = new BriefHelpCommand('start', () => START_HELP)
    .description('Start a local cluster until Ctrl-C, or until the given command exits.')
    .argument('[command...]', 'command to run with KAFKA_BOOTSTRAP_SERVERS set')
    .option(
      '-c, --config <file>',
      'options of startCluster, as JSON, YAML or a module; flags override them',
      singleFile('--config'),
    )
    .option(
      '-b, --brokers <count>',
      'number of combined broker/controller nodes (default: 1)',
      parseUnsigned,
    )
    .option('--first-broker-id <id>', 'ID of the first broker (default: 1)', parseUnsigned)
    .option(
      '-t, --topic <name[:partitions[:replicas]]>',
      'create a topic; may be repeated',
      addTopic,
    )
    .option(
      '--protocol <release>',
      'run as this Kafka or Confluent Platform release, such as 3.9 or 7.6 (default: Kafka 4)',
    )
    .option(
      '--upgrade-check',
      'after the command, list what Kafka 4 would reject or treat differently; --json prints it as JSON',
    )
    .option(
      '--image <name>',
      "without --protocol, run as the Kafka release in this container image's tag",
    )
    .addOption(policyOption())
    .option(
      '-p, --port <port>',
      "first of the brokers' consecutive ports; 0 picks free ports (default: 9092, or 0 with a command)",
      parseUnsigned,
    )
    .option('--connect <workers>', 'number of Kafka Connect workers', parseUnsigned)
    .addOption(javaPluginPathOption())
    .addOption(registryOption())
    .option('-d, --data-dir <path>', 'data directory (default: a temporary directory)')
    .addOption(
      choiceOption(
        '-i, --isolation <kind>',
        'run brokers in this process, or in one process each (default: inline)',
        ['inline', 'process'],
      ),
    )
    .addOption(
      choiceOption(
        '--clock <kind>',
        'system clock, or a virtual clock that the control API advances (default: real, or virtual with a dashboard)',
        ['real', 'virtual'],
      ),
    )
    .addOption(
      choiceOption(
        '--timing <kind>',
        '"fast" does not wait for the session timeout of a killed broker or a disconnected group member (default: realistic)',
        ['realistic', 'fast'],
      ),
    )
    .option('--dashboard', 'serve a web page that shows the cluster and injects faults')
    .addOption(traceOption())
    .option('-s, --set <name=value>', 'set a Kafka broker config; may be repeated', addSetting)
    .addOption(setFileOption())
  addServeOptions(command).addOption(logLevelOption('warn')).addOption(logFormatOption())
  return addNetworkOptions(command).addHelpText('after', EXAMPLES).action(start)
}

function addNetworkOptions(command: Command): Command {
  command
    .addOption(advertisedHostOption())
    .option(
      '--container-host <name>',
      'add a second listener on all interfaces, advertised under this name',
    )
    .option(
      '--container-port <port>',
      'first port of that listener (default: 19092)',
      parseUnsigned,
    )
    .option(
      '--connect-port <port>',
      "first of the Connect workers' consecutive REST ports (default: any free port)",
      parseUnsigned,
    )
    .option(
      '--connect-strict',
      'make bundled plugins ignore, reject or fail on whatever the Java plugins do',
    )
    .option('--connect-allow-aws', 'let the S3 sink contact Amazon')
    .addOption(registryPortOption())
    .addOption(registryVersionOption())
    .option(
      '--control-port <port>',
      'serve the control API (kill brokers, inject faults, wait, reset); 0 picks a free port',
      parseUnsigned,
    )
    .option(
      '--dashboard-port <port>',
      'serve the dashboard on this port (default: any free port)',
      parseUnsigned,
    )
    .option('--metrics-port <port>', 'serve Prometheus metrics; 0 picks a free port', parsePort)
    .addOption(allowedHostOption())
    .addOption(tokenFileOption())
  const loginHelp = 'GET /clients/java returns the client settings'
  for (const option of securityOptions(loginHelp)) command.addOption(option)
  return command
}

const EXAMPLES = `
Examples:
  kafkette start --brokers 3
  kafkette start --brokers 3 --connect 2 --dashboard
  kafkette start --brokers 3 --isolation process --data-dir ./data
  kafkette start --set num.partitions=6 --set log.retention.hours=1
  kafkette start --brokers 3 --port 0 --json --control-port 0
  kafkette start --container-host host.docker.internal --connect-port 8083
  kafkette start --java-plugin-path target/my-connector.jar --connect-port 8083
  kafkette start --registry-port 8081
  kafkette start --detach --topic orders:3 --protocol 3.7
  kafkette start --config kafkette.yaml -- npm test
  kafkette start --protocol 3.9 --upgrade-check -- npm test

With --upgrade-check, the exit code is 0 for a pass, 1 if something would break, and 2 for an
inconclusive run. A command that fails keeps its own exit code.`

async function start(command: readonly string[], flags: StartFlags): Promise<void> {
  const [extra] = command
  if (extra !== undefined && !process.argv.includes('--')) {
    throw new ConfigError(
      `unexpected argument "${extra}"; to run a command, put it after "--": kafkette start -- ${extra}`,
    )
  }
  await serve(flags, command, async (signal) => {
    // Imported lazily to keep --help and usage errors fast.
    const { launch } = await import('../start/launch.ts')
    const started = await launch(flags, command.length > 0, signal)
    const { dashboardUrl } = started.cluster
    if (command.length > 0 && dashboardUrl !== null) {
      process.stderr.write(`dashboard at ${dashboardUrl}\n`)
    }

    const service = serviceOf(started)
    if (flags.upgradeCheck !== true) return service

    const { reportUpgradeCheck } = await import('../start/upgrade-check.ts')
    return {
      ...service,
      afterCommand: (result) => reportUpgradeCheck(started.cluster, result, flags.json === true),
    }
  })
}

function parseUnsigned(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('expected a non-negative integer')
  return Number(text)
}

function addTopic(text: string, earlier: StartFlags['topic'] = {}): StartFlags['topic'] {
  const [, name, ...counts] = /^([\w.-]+)(?::([1-9]\d*)(?::([1-9]\d*))?)?$/.exec(text) ?? []
  if (name === undefined) {
    throw new InvalidArgumentError('expected name[:partitions[:replicas]], such as orders:3')
  }
  if (Object.hasOwn(earlier, name)) throw new InvalidArgumentError(`"${name}" is given twice`)
  const [partitions, replicationFactor] = counts.map((count) => (count ? Number(count) : undefined))
  return { ...earlier, [name]: { partitions, replicationFactor } }
}
