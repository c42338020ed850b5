// The programs of a container that are not clients: server launchers, installers and probes.
import { namedBrokerImage } from '../images/identify.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import { UnsupportedCall } from '../model/program.ts'
import {
  aliases,
  SUCCESS,
  type CommandCall,
  type Output,
  type ShellCommands,
} from '../shell/command.ts'

/** Projects and test libraries append `kafka-storage format` to these scripts of Confluent's images. */
const SETUP_SCRIPTS = ['/etc/confluent/docker/configure', '/etc/confluent/docker/ensure']
/** These start the server of the image. */
const IMAGE_LAUNCHERS = `/etc/confluent/docker/launch /etc/kafka/docker/run /etc/kafka/docker/launch
  /run.sh /opt/bitnami/scripts/kafka/run.sh /opt/bitnami/scripts/schema-registry/run.sh start-kafka`
/** These name their server, and may have its settings as arguments. */
const SERVER_LAUNCHERS = [
  'kafka-server-start',
  'connect-distributed',
  'schema-registry-start',
  'zookeeper-server-start',
]
const ENTRYPOINTS = `/entrypoint.sh /docker-entrypoint.sh /__cacert_entrypoint.sh
  /opt/bitnami/scripts/kafka/entrypoint.sh`
/** The plan has already translated the settings. */
const CONFIGURATION_STEPS = `/etc/kafka/docker/configure
  /etc/confluent/docker/bash-config /etc/kafka/docker/bash-config /etc/kafka/docker/configureDefaults
  /opt/bitnami/scripts/kafka-env.sh /opt/bitnami/scripts/kafka/setup.sh kafka-server-stop`
/** Package managers are skipped. A program that they would install is reported when it is called. */
const INSTALLERS = `apk apt apt-get yum dnf microdnf install_packages pip pip3 confluent-hub
  update-ca-certificates`
const DATABASE_PROBE = /^(ping|\\[ql]|select 1;?)$/i
const TOOL_DIRECTORIES: Readonly<Record<string, string>> = {
  bitnami: '/opt/bitnami/kafka/bin',
  debezium: '/kafka/bin',
  confluent: '/usr/bin',
}

/** `words` are the launcher and its arguments, or empty for the image's own server. */
export type OnLauncher = (call: CommandCall, words: readonly string[]) => void

/** The commands with which an image starts its server. They block, as the server does. */
export function serverCommands(start: OnLauncher): ShellCommands {
  const launch = (call: CommandCall, words: readonly string[] = []): Output => {
    start(call, words)
    return call.args.includes('-daemon') ? SUCCESS : call.shell.idle()
  }

  return {
    ...aliases(CONFIGURATION_STEPS, () => SUCCESS),
    ...aliases(IMAGE_LAUNCHERS, (call) => launch(call)),
    ...Object.fromEntries([
      ...SERVER_LAUNCHERS.map((name) => [
        name,
        (call: CommandCall) => launch(call, [name, ...call.args]),
      ]),
      ...SETUP_SCRIPTS.map((path) => [path, (call: CommandCall) => runImageScript(path, call)]),
    ]),
    ...aliases(ENTRYPOINTS, (call) =>
      /^(start|)$/.test(call.args[0] ?? '') ? launch(call) : call.shell.spawn(call.args, call),
    ),
    '/etc/confluent/docker/run': async (call) => {
      for (const path of SETUP_SCRIPTS) await runImageScript(path, call)
      return launch(call)
    },
    redpanda: (call) => {
      const [action = 'start'] = call.args
      if (/^(start$|-)/.test(action)) return launch(call, ['redpanda', ...call.args])

      call.shell.options.warn(`rpk redpanda ${action} does not affect the server's settings`)
      return SUCCESS
    },
  }
}

/** For a server that starts when it is needed, with the settings of the plan. */
export const SERVER_COMMANDS: ShellCommands = serverCommands(() => undefined)

export const IMAGE_COMMANDS: ShellCommands = {
  ...aliases(INSTALLERS, () => SUCCESS),
  pg_isready: assumeDatabase,
  ...Object.fromEntries(
    ['psql', 'mysql', 'mysqladmin', 'redis-cli'].map((name) => [
      name,
      (call: CommandCall) => {
        if (call.args.some((arg) => DATABASE_PROBE.test(arg))) return assumeDatabase(call)
        return call.shell.skip(name, call, `Kafkette cannot run ${name}`)
      },
    ]),
  ),
  // A redirection to /dev/tcp/HOST/PORT
  __connect: (call) =>
    call.shell.spawn(['nc', '-z', ...call.args.join('').split('/').slice(3)], call),
}

/** Scripts wait until the name of a service resolves. */
export function lookupCommands(services: readonly ContainerSpec[]): ShellCommands {
  return aliases('getent nslookup ping', ({ args }) => {
    const host = args.find((arg) => services.some(({ names }) => names.includes(arg.toLowerCase())))
    if (host === undefined)
      throw new UnsupportedCall("a script can look up only the project's services")

    // A service has no IP address, and its name works in place of one.
    return { exitCode: 0, stdout: `${host} ${host}\n` }
  })
}

/** The other names of one of Kafka's tools, which scripts test for before they call it. */
export function toolPaths({ image }: ContainerSpec, name: string): string[] {
  const directory = TOOL_DIRECTORIES[namedBrokerImage(image) ?? ''] ?? '/opt/kafka/bin'
  return name.startsWith('kafka-') ? [`${name}.sh`, `${directory}/${name}.sh`] : []
}

/** Only the lines that a script has added to the file exist. */
function runImageScript(path: string, call: CommandCall): Promise<Output> {
  const text = call.shell.readScript(path)
  return call.shell.interpret({ ...call, text, file: path, name: path, flags: [] })
}

function assumeDatabase({ shell }: CommandCall): Output {
  shell.options.warn('assuming that the database is ready, because Kafkette does not run it')
  return SUCCESS
}
