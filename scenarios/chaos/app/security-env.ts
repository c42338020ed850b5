import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Cluster } from '../../../fixture/index.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { formatProperties, type Properties } from '../../../fixture/launch/process/properties.ts'

export interface SecurityEnvironment {
  readonly env: Record<string, string>
  /** Deletes the files that `env` names. Safe to call twice. */
  remove(): void
}

/**
 * The variables with which an application logs in to a cluster and its registry, as the first user.
 * They are empty for a cluster without TLS or SASL.
 */
export async function securityEnvironment(cluster: Cluster): Promise<SecurityEnvironment> {
  const kafka = cluster.clientConfig('confluent')
  const registry = 'SCHEMA_REGISTRY_URL' in cluster.env ? cluster.registry.clientProperties : {}
  let directory: string | undefined
  const write = (name: string, text: string | undefined): string | undefined => {
    if (text === undefined) return undefined
    const path = join((directory ??= temporaryDirectory()), name)
    writeFileSync(path, text, { mode: 0o600 })
    return path
  }
  const isSecured = kafka['security.protocol'] !== undefined
  const variables = {
    KAFKA_SECURITY_PROTOCOL: kafka['security.protocol'],
    KAFKA_SASL_MECHANISM: kafka['sasl.mechanism'],
    KAFKA_SASL_USERNAME: kafka['sasl.username'],
    KAFKA_SASL_PASSWORD: kafka['sasl.password'],
    KAFKA_SSL_CA_LOCATION: write('ca.pem', kafka['ssl.ca.pem']),
    KAFKA_SSL_CERTIFICATE_LOCATION: write('client.pem', kafka['ssl.certificate.pem']),
    KAFKA_SSL_KEY_LOCATION: write('client.key', kafka['ssl.key.pem']),
    KAFKA_CLIENT_PROPERTIES_FILE: isSecured
      ? write(
          'client.properties',
          formatJavaSecurity({ ...cluster.clientConfig('java'), ...registry }),
        )
      : undefined,
    SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO: registry['basic.auth.user.info'],
    SCHEMA_REGISTRY_SSL_CA_LOCATION: write(
      'registry-ca.pem',
      registry['schema.registry.ssl.truststore.certificates'],
    ),
    SCHEMA_REGISTRY_SSL_CERTIFICATE_LOCATION: write(
      'registry-client.pem',
      registry['schema.registry.ssl.keystore.certificate.chain'],
    ),
    SCHEMA_REGISTRY_SSL_KEY_LOCATION: write(
      'registry-client.key',
      registry['schema.registry.ssl.keystore.key'],
    ),
  }
  return {
    env: Object.fromEntries(
      Object.entries(variables).filter(
        (entry): entry is [string, string] => entry[1] !== undefined,
      ),
    ),
    remove: () => {
      if (directory !== undefined) removeDirectory(directory)
    },
  }
}

/** Omits the client ID and the retry settings, which would change the application's behaviour. */
function formatJavaSecurity(properties: Properties): string {
  const entries = Object.entries(properties).filter(([name]) => !/^(client\.id|retry\.)/.test(name))
  return formatProperties(Object.fromEntries(entries))
}
