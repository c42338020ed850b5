import { Command, Option } from 'commander'
import { ConfigError } from '../../src/base/errors.ts'
import type { ComposeFlags } from '../compose/run-compose.ts'
import type { ExecFlags } from '../compose/run-exec.ts'
import { allowedHostOption, parsePort } from '../http-flags.ts'
import { logLevelOption } from '../log-flags.ts'
import { collect, duration } from '../option-values.ts'
import { tokenFileOption } from '../secret-input.ts'
import { addServeOptions, serve } from '../start/serve.ts'
import { traceOption } from '../start/cluster-flags.ts'

export function composeCommand(): Command {
  const command = new Command('compose')
    .description(
      'Run the Kafka services of a Compose file on their published ports, without Docker.',
    )
    .usage('[options] [service...] [-- command...]')
    .argument('[service...]', 'run only these services and their dependencies')
    .option(
      '-f, --file <path>',
      'Compose file; may be repeated (default: compose.yaml and its override)',
      collect,
    )
    .option(
      '--env-file <path>',
      'variables to interpolate; may be repeated (default: .env)',
      collect,
    )
    .option('--profile <name>', 'enable a profile; may be repeated', collect)
    .option('--skip <service>', 'leave a service out; may be repeated', collect)
    .option(
      '--project-directory <path>',
      "base of relative paths (default: the first file's directory)",
    )
    .option('-p, --project-name <name>', "project name (default: the directory's name)")
    .option(
      '--protocol <release>',
      "run the brokers as this Kafka release (default: the one in each image's tag)",
    )
    .option('--data-dir <path>', "keep the brokers' data here (default: a temporary directory)")
    .option(
      '--host <address>',
      'publish the ports on this address, such as 0.0.0.0 (default: loopback)',
    )
    .option(
      '--timeout <duration>',
      'time allowed for each server and init service (default: 60s)',
      duration(1),
    )
    .addOption(
      new Option('--dry-run', 'print what would run, and exit').conflicts(['detach', 'readyFile']),
    )
    .option('--lenient', 'start as Kafka does if a security setting has no effect, with a warning')
    .option('--trust-connectors', "let init scripts' connectors use hosts outside the project")
    .option('--docker-api', "point the command's DOCKER_HOST at the project, as for docker exec")
    .addOption(logLevelOption('warn'))
    .enablePositionalOptions()
    .addCommand(execCommand())
  return addServeOptions(addControlOptions(command)).addHelpText('after', EXAMPLES).action(compose)
}

function execCommand(): Command {
  return new Command('exec')
    .description('Run a command in a service of the running project, as an init script would.')
    .argument('<service>')
    .argument('<command...>')
    .option('-e, --env <name=value>', 'set a variable; may be repeated', collect)
    .option('-w, --workdir <path>', 'working directory in the container')
    .option('-T, --no-tty', 'accepted as in Docker; there is never a terminal')
    .option('--no-input', 'do not wait for the end of standard input')
    .passThroughOptions()
    .exitOverride()
    .action(async (service: string, words: string[], flags: ExecFlags, self: Command) => {
      const { runExec } = await import('../compose/run-exec.ts')
      const command = words[0] === '--' ? words.slice(1) : words
      process.exitCode = await runExec(service, command, flags, self.parent?.opts() ?? {})
    })
}

function addControlOptions(command: Command): Command {
  return command
    .option(
      '--control-port <port>',
      'serve the control API (kill brokers, inject faults, wait, check); 0 picks a free port',
      parsePort,
    )
    .option('--dashboard', "serve the dashboard (default: only on a skipped Kafka UI's port)")
    .option('--no-dashboard', "leave that UI's port free")
    .option('--dashboard-port <port>', 'serve the dashboard on this port instead', parsePort)
    .addOption(allowedHostOption())
    .addOption(tokenFileOption())
    .addOption(traceOption())
}

const EXAMPLES = `
Examples:
  kafkette compose
  kafkette compose -f docker-compose.yml -f ci.yml -- npm test
  kafkette compose --detach kafka schema-registry
  kafkette compose --protocol 4.0 -- npm test
  kafkette compose --dashboard --control-port 9099
  kafkette compose exec kafka kafka-topics --bootstrap-server localhost:9092 --list
  kafkette compose --dry-run`

async function compose(words: readonly string[], flags: ComposeFlags): Promise<void> {
  // Commander joins the arguments before and after "--".
  const separator = process.argv.indexOf('--')
  const command = separator < 0 ? [] : process.argv.slice(separator + 1)
  const services = words.slice(0, words.length - command.length)
  if (flags.dryRun === true && command.length > 0) {
    throw new ConfigError('--dry-run cannot be used with a command')
  }
  if (flags.detach === true && flags.file?.includes('-') === true) {
    throw new ConfigError('--detach cannot read standard input; use a regular file')
  }
  // Imported lazily to keep --help and usage errors fast.
  const { printPlan, startProject } = await import('../compose/run-compose.ts')
  if (flags.dryRun === true) await printPlan(services, flags)
  else
    await serve(flags, command, (signal) =>
      startProject(services, flags, command.length > 0, signal),
    )
}
