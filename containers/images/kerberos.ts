// Points the Kerberos logins of a container at this machine's copies of its files.
import { formatJaasEntry, KRB5_MODULE, parseJaasEntry } from '../../src/base/jaas-config.ts'
import { KRB5_CONF_PROPERTY, systemProperty } from '../../src/base/jaas-file.ts'
import type { HostPathOf } from './file-readers.ts'
import type { Properties } from './service.ts'

const JVM_VARIABLES = ['KAFKA_OPTS', 'SCHEMA_REGISTRY_OPTS']
const FILE_OPTIONS = ['keyTab', 'ticketCache']

/**
 * The brokers of a project share a process, so each login names its own krb5.conf. A path that is
 * not mounted stays, so that the server's warning names it. Throws `ConfigError`.
 */
export function withKerberosFiles(
  properties: Properties,
  env: Readonly<Record<string, string | undefined>>,
  hostPathOf: HostPathOf,
): Properties {
  const map = (path: string): string => hostPathOf(path.replace(/^file:/i, '')) ?? path
  const jvmOptions = JVM_VARIABLES.map((name) => env[name] ?? '').join(' ')
  const named = systemProperty(jvmOptions, KRB5_CONF_PROPERTY) ?? env['KRB5_CONFIG']

  const entries = Object.entries(properties).map(([name, value]) => {
    if (!name.endsWith('sasl.jaas.config') || !value.includes(KRB5_MODULE)) return [name, value]
    const options = Object.fromEntries(parseJaasEntry(name, value).options)
    for (const option of FILE_OPTIONS) {
      if (options[option]) options[option] = map(options[option])
    }
    const krb5Conf = named ? map(named) : hostPathOf('/etc/krb5.conf')
    return [name, formatJaasEntry(KRB5_MODULE, { ...options, ...(krb5Conf && { krb5Conf }) })]
  })
  return Object.fromEntries(entries) as Properties
}
