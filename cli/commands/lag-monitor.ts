import { Command, InvalidArgumentError, Option } from 'commander'
import { DEFAULT_SETTINGS, MAX_INTERVALS } from '../../platform/monitor/settings.ts'
import { allowedHostOption, parseHost, parsePort } from '../http-flags.ts'
import type { LagMonitorFlags } from '../lag-monitor/run-monitor.ts'
import { duration, integer } from '../option-values.ts'

const MAX_EXPIRE_DAYS = 3650

export function lagMonitorCommand(): Command {
  const command = new Command('lag-monitor')
    .description("Evaluate consumer lag, and serve Burrow's HTTP API and Prometheus metrics.")
    .requiredOption('--bootstrap-server <servers>', 'brokers to monitor, as host:port,host:port')
    .option('--command-config <file>', 'properties file with consumer configs')
    .option('-p, --port <port>', 'HTTP port; 0 picks a free port', parsePort, 8000)
    .option('--host <address>', 'address to listen on', parseHost, '127.0.0.1')
    .addOption(allowedHostOption())
    .option('--cluster-name <name>', 'name in URLs and labels', DEFAULT_SETTINGS.clusterName)
    .option(
      '--json',
      'print one line of JSON when listening; exit when a pipe on standard input closes',
    )
  for (const option of evaluationOptions()) command.addOption(option.helpGroup('Evaluation:'))
  return command.addHelpText('after', EXAMPLES).action(async (flags: LagMonitorFlags) => {
    // Imported lazily to keep --help and usage errors fast.
    const { runMonitor } = await import('../lag-monitor/run-monitor.ts')
    await runMonitor(flags)
  })
}

function evaluationOptions(): readonly Option[] {
  const defaults = DEFAULT_SETTINGS
  return [
    new Option('--offset-refresh <duration>', 'interval between polls of the end offsets')
      .argParser(duration(10))
      .default(defaults.offsetRefreshMs, '10s'),
    new Option('--topic-refresh <duration>', 'interval between refreshes of the topic list')
      .argParser(duration(100))
      .default(defaults.topicRefreshMs, '60s'),
    new Option('--intervals <count>', "number of commits in a partition's window")
      .argParser(integer(1, MAX_INTERVALS))
      .default(defaults.intervals),
    new Option('--min-distance <duration>', 'merge commits that are closer together than this')
      .argParser(duration(0))
      .default(defaults.minDistanceMs),
    new Option('--expire-group <duration>', 'forget a group that has not committed for this long')
      .argParser(duration(1000, MAX_EXPIRE_DAYS))
      .default(defaults.expireGroupMs, '7d'),
    new Option('--allowed-lag <offsets>', 'largest lag that is always OK')
      .argParser(integer(0, Number.MAX_SAFE_INTEGER))
      .default(defaults.allowedLag),
    new Option('--minimum-complete <fraction>', 'report OK until this much of the window is filled')
      .argParser(parseFraction)
      .default(defaults.minimumComplete),
    new Option('--group-allowlist <pattern>', 'monitor only groups that match this RE2 pattern'),
    new Option('--group-denylist <pattern>', 'ignore groups that match this RE2 pattern'),
  ]
}

const EXAMPLES = `
Examples:
  kafkette lag-monitor --bootstrap-server localhost:9092
  kafkette lag-monitor --bootstrap-server localhost:9092 --port 0 --json
  kafkette lag-monitor --bootstrap-server localhost:9092 --group-denylist '^console-consumer-'`

function parseFraction(text: string): number {
  if (/^\d*\.?\d+$/.test(text) && Number(text) <= 1) return Number(text)
  throw new InvalidArgumentError('Expected a number from 0 to 1, such as 0.5.')
}
