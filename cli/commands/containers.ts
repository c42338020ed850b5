import { Command } from 'commander'
import { ConfigError } from '../../src/base/errors.ts'
import type { ContainersFlags } from '../compose/run-containers.ts'
import { logLevelOption } from '../log-flags.ts'
import { traceOption } from '../start/cluster-flags.ts'
import { serve } from '../start/serve.ts'

const EXAMPLES = `
Examples:
  kafkette containers -- mvn test
  kafkette containers -- go test ./...
  kafkette containers --protocol 4.0 -- pytest`

export function containersCommand(): Command {
  return new Command('containers')
    .description('Run a test suite that starts Kafka with Testcontainers, without Docker.')
    .usage('[options] -- command...')
    .argument('[command...]', 'the tests, which get a private Docker API in DOCKER_HOST')
    .option(
      '--protocol <release>',
      "run the brokers as this Kafka release (default: the one in each image's tag)",
    )
    .option('--lenient', 'start as Kafka does if a security setting has no effect, with a warning')
    .option('--trust-connectors', "let connectors that a container's script posts use other hosts")
    .addOption(logLevelOption('warn'))
    .addOption(traceOption())
    .addHelpText('after', EXAMPLES)
    .action(containers)
}

async function containers(command: readonly string[], flags: ContainersFlags): Promise<void> {
  if (command.length === 0) {
    throw new ConfigError('containers requires a command, as in "kafkette containers -- mvn test"')
  }

  // Imported lazily to keep --help and usage errors fast.
  const { startEngine } = await import('../compose/run-containers.ts')
  await serve({}, command, () => startEngine(flags))
}
