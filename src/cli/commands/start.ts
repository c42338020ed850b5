import { Command, InvalidArgumentError, Option } from 'commander'
import { ConfigError, KafketteError } from '../../base/errors.ts'
import type { Cluster } from '../../fixture/cluster.ts'
import type { ControlServer } from '../../fixture/control/server.ts'
import type { ClockKind, Isolation } from '../../fixture/cluster-options.ts'
import type { NodeEvent } from '../../ports/events.ts'
import { colors } from '../../real/colors.ts'
import { shownEvent } from '../shown-event.ts'
import { untilAskedToStop, type StopRequest } from '../until-asked-to-stop.ts'
import { startApplication } from './start-application.ts'

interface StartFlags {
  readonly brokers: number
  readonly port?: number
  readonly advertisedHost?: string
  readonly connect?: number
  readonly controlPort?: number
  readonly dataDir?: string
  readonly isolation: Isolation
  readonly clock: ClockKind
  readonly tls?: true | 'mutual'
  readonly user?: Readonly<Record<string, string>>
  readonly set?: Readonly<Record<string, string>>
  readonly json?: boolean
}

/** What runs: a cluster, and its controls if they were asked for. */
interface Started {
  readonly cluster: Cluster
  readonly control: ControlServer | null
}

const PORT = 9092

/** Kafka's own defaults that a fixture turns off and a cluster for any client has. */
const CLUSTER_FOR_ANY_CLIENT = { 'auto.create.topics.enable': 'true' }

/** `kafkette start`: a running cluster for any client, until Ctrl-C, or for as long as a command runs. */
export function startCommand(): Command {
  return new Command('start')
    .description(
      'Start a cluster for any Kafka client; it runs until Ctrl-C, or as long as a command.',
    )
    .argument('[command...]', 'a command that finds the cluster in KAFKA_BOOTSTRAP_SERVERS')
    .option('-b, --brokers <count>', 'number of brokers, each also a controller', wholeNumber, 1)
    .option(
      '-p, --port <port>',
      `port of the first broker, the others follow (0: any; default: ${PORT}, with a command any)`,
      wholeNumber,
    )
    .option('--advertised-host <name>', 'how clients of other machines or containers reach it')
    .option('--connect <workers>', 'number of Kafka Connect workers', wholeNumber)
    .option(
      '--control-port <port>',
      'serve the controls over HTTP: kill brokers, inject faults, wait, reset (0: any port)',
      wholeNumber,
    )
    .option('--tls [mutual]', 'clients have to encrypt; mutual: and to show a certificate')
    .option(
      '--user <name:password>',
      'clients have to log in; may be repeated. The controls have what a client needs: GET /clients/java',
      addUser,
    )
    .option('-d, --data-dir <path>', 'keep the data here (default: a temporary directory)')
    .addOption(
      new Option('-i, --isolation <kind>', 'all brokers in this process, or a process each')
        .choices(['inline', 'process'])
        .default('inline'),
    )
    .addOption(
      new Option('--clock <kind>', "the machine's time, or one that the controls can move on")
        .choices(['real', 'virtual'])
        .default('real'),
    )
    .option(
      '-s, --set <name=value>',
      "a broker setting by Kafka's name; may be repeated",
      addSetting,
    )
    .option('--json', 'print one line of JSON when ready; end when standard input closes')
    .addHelpText('after', EXAMPLES)
    .action(start)
}

const EXAMPLES = `
Examples:
  kafkette start --brokers 3
  kafkette start --brokers 3 --isolation process --data-dir ./data
  kafkette start --set num.partitions=6 --set log.retention.hours=1
  kafkette start --brokers 3 --port 0 --json --control-port 0
  kafkette start -- npm test`

async function start(command: readonly string[], flags: StartFlags): Promise<void> {
  const isJson = flags.json === true
  const [extra] = command
  if (extra !== undefined && !process.argv.includes('--')) {
    throw new ConfigError(
      `unexpected argument "${extra}"; a command to run stands behind "--": kafkette start -- ${extra}`,
    )
  }
  if (isJson && command.length > 0) {
    throw new ConfigError('--json is for a parent process; a command finds all in its environment')
  }
  if (flags.tls !== undefined && flags.controlPort === undefined) {
    throw new ConfigError(
      '--tls needs --control-port: clients get the certificate to trust there, at /clients/java',
    )
  }
  const stop = untilAskedToStop({ endsWithStdin: isJson })
  try {
    const port = flags.port ?? (command.length > 0 ? 0 : PORT)
    const started = await startUnlessAsked({ ...flags, port }, stop)
    if (started === null) return
    if (command.length > 0) await runCommand(command, started, stop)
    else await runUntilAsked(started, stop, isJson)
  } finally {
    stop.release()
  }
}

async function runUntilAsked(started: Started, stop: StopRequest, isJson: boolean): Promise<void> {
  const { cluster } = started
  process.stdout.write(isJson ? `${readyLine(started)}\n` : banner(started))
  const died = cluster.allDied.then(() => null)
  const reason = await Promise.race([stop.asked, died])
  if (!isJson && reason !== null) process.stdout.write(colors.dim(`stopping (${reason}) ...\n`))
  await cluster.stop()
  if (reason === null) throw new KafketteError('ALL_DIED', 'every broker has died')
  if (!isJson) process.stdout.write('stopped\n')
}

/** Standard output belongs to the command, and so does the exit code. */
async function runCommand(
  command: readonly string[],
  { cluster, control }: Started,
  stop: StopRequest,
): Promise<void> {
  const env = { ...cluster.env, ...(control !== null && { KAFKETTE_CONTROL_URL: control.url }) }
  try {
    process.exitCode = await startApplication(command, env, stop)
  } finally {
    await cluster.stop()
  }
}

/** Null when the process was asked to end before the cluster was up. */
async function startUnlessAsked(
  flags: StartFlags & { readonly port: number },
  stop: StopRequest,
): Promise<Started | null> {
  // Loaded only now: a mistake on the command line and --help answer at once.
  const { startCluster } = await import('../../fixture/start-cluster.ts')
  const { controlPort, advertisedHost, connect, tls, user } = flags
  try {
    const cluster = await startCluster({
      brokers: flags.brokers,
      port: flags.port,
      advertisedHost,
      ...(connect !== undefined && { connect: { workers: connect } }),
      security: { ...(tls !== undefined && { tls }), ...(user !== undefined && { users: user }) },
      isolation: flags.isolation,
      clock: flags.clock,
      storage: 'disk',
      ...(flags.dataDir === undefined ? {} : { dataDir: flags.dataDir }),
      properties: { ...CLUSTER_FOR_ANY_CLIENT, ...flags.set },
      requestLog: controlPort !== undefined,
      // Clients come and go as they please.
      leaks: 'ignore',
      keepAlive: true,
      onEvent: warn,
      signal: stop.signal,
    })
    if (controlPort === undefined) return { cluster, control: null }
    return { cluster, control: await controlOf(cluster, controlPort, advertisedHost) }
  } catch (error) {
    if (stop.signal.aborted) return null
    throw error
  }
}

/** Who reaches the brokers from elsewhere reaches the controls too. */
async function controlOf(
  cluster: Cluster,
  port: number,
  advertisedHost: string | undefined,
): Promise<ControlServer> {
  try {
    return await cluster.control({ port, ...(advertisedHost !== undefined && { host: '0.0.0.0' }) })
  } catch (error) {
    await cluster.stop()
    throw error
  }
}

function readyLine({ cluster, control }: Started): string {
  const brokers = cluster.brokers.map(({ id, host, port, pid }) => ({ id, host, port, pid }))
  return JSON.stringify({
    bootstrapServers: cluster.bootstrapServers,
    brokers,
    pids: [...new Set(brokers.map(({ pid }) => pid))],
    ...(control !== null && { controlPort: control.port, controlUrl: control.url }),
    ...(cluster.env['KAFKA_CONNECT_URL'] !== undefined && {
      connectUrl: cluster.env['KAFKA_CONNECT_URL'],
    }),
  })
}

function banner({ cluster, control }: Started): string {
  const connectUrl = cluster.env['KAFKA_CONNECT_URL']
  const rows = cluster.brokers.map(
    ({ id, host, port, pid }) => `  broker ${id}  ${host}:${port}  ${colors.dim(`pid ${pid}`)}`,
  )
  return [
    `${colors.green('ready')}  cluster ${cluster.clusterId} in ${Math.round(cluster.startMs)} ms`,
    ...rows,
    '',
    `  bootstrap.servers=${colors.bold(cluster.bootstrapServers)}`,
    ...(connectUrl === undefined ? [] : [`  Kafka Connect at ${connectUrl}`]),
    ...(control === null ? [] : [`  controls at ${control.url}`]),
    `  data in ${cluster.dataDir ?? 'memory'}`,
    '',
    colors.dim('Ctrl-C stops it.'),
    '',
  ].join('\n')
}

/** What an operator wants to know goes to standard error, a line each. */
function warn(event: NodeEvent): void {
  const { node, kind, fields } = event
  const line = shownEvent(event)
  if (kind === 'broker.died') {
    process.stderr.write(`${colors.red(node)} died: ${String(fields['reason'])}\n`)
  } else if (line !== null) {
    process.stderr.write(`${colors.yellow(node)} ${line}\n`)
  }
}

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('expected a whole number')
  return Number(text)
}

function addSetting(
  text: string,
  earlier: Readonly<Record<string, string>> | undefined,
): Readonly<Record<string, string>> {
  const at = text.indexOf('=')
  if (at <= 0) throw new InvalidArgumentError('expected name=value')
  return { ...earlier, [text.slice(0, at).trim()]: text.slice(at + 1).trim() }
}

function addUser(
  text: string,
  earlier: Readonly<Record<string, string>> | undefined,
): Readonly<Record<string, string>> {
  const [, name, password] = /^([^:]+):(.+)$/.exec(text) ?? []
  if (name === undefined || password === undefined) {
    throw new InvalidArgumentError('expected name:password')
  }
  return { ...earlier, [name]: password }
}
