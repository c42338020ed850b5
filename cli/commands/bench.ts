import { Command, type Option } from 'commander'
import {
  caseOptions,
  commonOptions,
  failoverOptions,
  startupOptions,
  suiteOptions,
} from '../bench/options.ts'
import type { FailoverFlags, LoadFlags, StartupFlags } from '../bench/run-bench.ts'
import { serviceCommand } from '../bench/service-command.ts'

// Imported lazily to keep --help and usage errors fast.
const load = () => import('../bench/run-bench.ts')

export function benchCommand(): Command {
  const bench = new Command('bench')
    .description(
      "Measure your own service, or a cluster's throughput, latency, failover or startup.",
    )
    .addHelpText('after', EXAMPLES)
    .exitOverride()
    .showHelpAfterError('(run with --help for the options)')
  const add = (name: string, description: string, options: readonly Option[]): Command => {
    const command = bench.command(name, { isDefault: name === 'throughput' })
    for (const option of options) command.addOption(option)
    return command.description(description)
  }
  bench.addCommand(serviceCommand().copyInheritedSettings(bench))
  for (const [name, description] of [
    ['throughput', 'Measure produce or fetch throughput. This is the default.'],
    ['latency', 'Measure acknowledgement and end-to-end latency at a fixed rate.'],
  ] as const) {
    add(name, description, [...commonOptions('3'), ...caseOptions(name), ...suiteOptions(name)])
      .addHelpText('after', LISTS)
      .action(async (flags: LoadFlags) => (await load()).benchLoad(name, flags))
  }
  add('failover', 'Kill a partition leader under load and measure the unavailability.', [
    ...commonOptions('3'),
    ...failoverOptions(),
  ]).action(async (flags: FailoverFlags) => (await load()).benchFailover(flags))
  add('startup', 'Measure the time until a new cluster acknowledges its first record.', [
    ...commonOptions('5').map((option) =>
      option.hideHelp(['--bootstrap-server', '--command-config'].includes(option.long ?? '')),
    ),
    ...startupOptions(),
  ])
    .alias('start')
    .action(async (flags: StartupFlags) => (await load()).benchStartup(flags))
  return bench
}

const LISTS = `
An option with a plural argument, such as <sizes>, accepts a comma-separated list. Each
combination of values is a case.`

const EXAMPLES = `
Examples:
  kafkette bench service --input orders --output invoices -- node app.js
  kafkette bench
  kafkette bench throughput --against kafka --suite --html report.html
  kafkette bench throughput --workload fetch --fan-out 8
  kafkette bench throughput --bootstrap-server localhost:9092 --partitions 1,10,100
  kafkette bench latency --rate 5000 --replication-factor 3 --json
  kafkette bench latency --rate 1000,5000,20000 --html sweep.html
  kafkette bench throughput --client-bandwidth 100Mbit --payload json --compression none,lz4,zstd
  kafkette bench throughput --baseline main.json
  kafkette bench failover --signal term`
