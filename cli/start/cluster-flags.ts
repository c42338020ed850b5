// The cluster flags that `start`, `chaos` and `init` share. `cluster-options.ts` converts them.
import { delimiter } from 'node:path'
import { Option } from 'commander'
import { checkApiVersion } from '../../platform/registry/rest/api-version.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { parsePort } from '../http-flags.ts'
import { singleFile } from '../input-file.ts'
import { userFileOption, type UserFlags } from '../secret-input.ts'

export interface ClusterFlags extends UserFlags {
  readonly brokers?: number
  readonly port?: number
  readonly advertisedHost?: string
  readonly registry?: boolean
  readonly registryPort?: number
  readonly registryVersion?: string
  readonly acls?: string
  readonly tls?: true | 'mutual'
}

export function advertisedHostOption(): Option {
  return new Option('--advertised-host <name>', 'advertise this name, and listen on all interfaces')
}

export type PluginPaths = readonly (string | readonly string[])[]

/** Sets `javaPluginPath`. A value such as `classes:lib` is the class path of one plugin. */
export function javaPluginPathOption(purpose = "run Apache Kafka's Connect worker"): Option {
  return new Option(
    '--java-plugin-path <path>',
    `${purpose} with this jar, folder of jars or plugins, or classes directory; may be repeated`,
  ).argParser((text, earlier: PluginPaths | undefined): PluginPaths => {
    const parts = text.split(delimiter)
    return [...(earlier ?? []), parts.length > 1 ? parts : text]
  })
}

export function policyOption(): Option {
  return new Option(
    '--policy <file>',
    'restrict replication factors, topic configs and codecs (JSON or YAML)',
  ).argParser(singleFile('--policy'))
}

export function registryOption(): Option {
  return new Option('--registry', 'start a schema registry')
}

export function registryPortOption(): Option {
  return new Option(
    '--registry-port <port>',
    'start a schema registry on this port (default: any free port)',
  ).argParser(parsePort)
}

export function registryVersionOption(): Option {
  return new Option(
    '--registry-version <x.y>',
    'start a schema registry that responds as this Confluent release',
  )
    .argParser((text) => checkApiVersion('--registry-version', text))
    .implies({ registry: true })
}

/** `loginHelp` says how clients get the credentials. */
export function securityOptions(loginHelp: string): readonly Option[] {
  return [
    new Option('--tls [mutual]', 'require TLS; "mutual" also requires a client certificate'),
    new Option(
      '--user <name:password>',
      `require a SASL login; may be repeated. ${loginHelp}`,
    ).argParser(addUser),
    userFileOption(),
    new Option('--acls <file>', 'enable the authorizer with the ACLs in this JSON file').argParser(
      singleFile('--acls'),
    ),
  ]
}

function addUser(
  text: string,
  earlier: Readonly<Record<string, string>> | undefined,
): Readonly<Record<string, string>> {
  const [, quoted, name = quoted, password] = /^(?:"([^"]+)"|([^:]+)):(.+)$/.exec(text) ?? []
  if (name === undefined || password === undefined) {
    const hint = text.startsWith(':') ? '; in a shell, put a name with "$" in single quotes' : ''
    // Commander would quote the argument of an `InvalidArgumentError`.
    throw new ConfigError(`--user: expected name:password${hint}`)
  }
  return { ...earlier, [name]: password }
}

export function traceOption(): Option {
  return new Option(
    '--trace [dir]',
    'keep an HTML trace of a failed command or test (default: in kafkette-traces)',
  )
}
