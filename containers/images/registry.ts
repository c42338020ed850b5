// Translates the schema registry images of Confluent and Bitnami.
import { ConfigError } from '../../src/base/errors.ts'
import { API_VERSION_SETTING } from '../../platform/registry/rest/api-version.ts'
import {
  REGISTRY_RESTRICTIONS,
  SERVER_RESTRICTIONS,
} from '../../platform/registry/security-checks.ts'
import { secret } from './bitnami-security.ts'
import { checkCommand, mountedEntries } from './command.ts'
import { Draft } from './draft.ts'
import { applyClientJaas, loginConfig } from './jaas.ts'
import type { RestService, ServiceDefinition, VariableSetting } from './service.ts'
import { ignoreJvmVariables, settingsFromVariables, splitList } from './variables.ts'

const PREFIX = 'SCHEMA_REGISTRY_'
const BITNAMI_FILE = '/bitnami/schema-registry/etc/schema-registry/schema-registry.properties'
const BITNAMI_CERTS = '/opt/bitnami/schema-registry/certs'
/** Maps the name that the usual rule derives from a Bitnami variable to the actual setting. */
const BITNAMI_NAMES: ReadonlyMap<string, string> = new Map([
  ['kafka.brokers', 'kafkastore.bootstrap.servers'],
  ['kafka.sasl.mechanism', 'kafkastore.sasl.mechanism'],
  ['kafka.keystore.password', 'kafkastore.ssl.keystore.password'],
  ['kafka.key.password', 'kafkastore.ssl.key.password'],
  ['kafka.truststore.password', 'kafkastore.ssl.truststore.password'],
  ['ssl.endpoint.identification.algorithm', 'kafkastore.ssl.endpoint.identification.algorithm'],
  ['advertised.hostname', 'host.name'],
  ['client.authentication', 'ssl.client.authentication'],
  ['avro.compatibily.level', 'schema.compatibility.level'],
])
const BITNAMI_STORES = {
  'kafkastore.ssl.keystore.location': 'schema-registry.keystore.jks',
  'kafkastore.ssl.truststore.location': 'schema-registry.truststore.jks',
  'ssl.keystore.location': 'ssl.keystore.jks',
  'ssl.truststore.location': 'ssl.truststore.jks',
}

/** Throws `ConfigError`. A registry that names only ZooKeeper still needs `formClusters`. */
export function translateRegistry(service: ServiceDefinition): RestService {
  const draft = new Draft(service)
  const isBitnami =
    /bitnami/.test(service.image ?? '') || draft.variable(`${PREFIX}KAFKA_BROKERS`) !== undefined
  const file = mountedEntries(draft, 'schema-registry-start', isBitnami ? [BITNAMI_FILE] : [])
  const settings = settingsFromVariables(service.env, PREFIX)
  draft.merge(
    [...(file ?? []), ...(isBitnami ? settings.flatMap(renameBitnami) : settings)],
    REGISTRY_RESTRICTIONS,
  )
  if (isBitnami) completeBitnami(draft)
  const [port = '8081'] = draft.takeAddress(['port'], 'listeners')
  draft.properties['listeners'] = draft.get('listeners') ?? `http://0.0.0.0:${port}`
  if (draft.get('kafkastore.bootstrap.servers') && draft.take('kafkastore.connection.url')) {
    draft.ignore(['kafkastore.connection.url'], 'the registry does not need ZooKeeper')
  }
  imitateRelease(draft)
  applyClientJaas(draft, `${PREFIX}OPTS`, ['kafkastore.'])
  ignoreJvmVariables(draft)
  draft.ignore(draft.variablesLike(/^SCHEMA_REGISTRY_(TOOLS_)?LOG4J_(?!OPTS)/), 'there is no log4j')
  checkCommand(draft, SERVER_RESTRICTIONS)
  return { kind: 'registry', properties: draft.properties, notes: draft.notes }
}

function renameBitnami(setting: VariableSetting): readonly VariableSetting[] {
  if (/^kafka\.sasl\.(user|password)s?(\.file)?$/.test(setting.name)) return []
  const name = BITNAMI_NAMES.get(setting.name) ?? setting.name.replace(/^cfg\./, '')
  return [{ ...setting, name }]
}

function completeBitnami(draft: Draft): void {
  draft.setDefaults({ 'kafkastore.bootstrap.servers': 'PLAINTEXT://localhost:9092' })
  const servers = splitList(draft.get('kafkastore.bootstrap.servers'), /[,;]/)
  draft.properties['kafkastore.bootstrap.servers'] = servers.join(',')
  const [protocol = 'PLAINTEXT', other] = new Set(
    servers.map(
      (server) => /^(SSL|SASL_\w+):\/\//i.exec(server)?.[1]?.toUpperCase() ?? 'PLAINTEXT',
    ),
  )
  if (other !== undefined) {
    throw new ConfigError(`${PREFIX}KAFKA_BROKERS mixes the protocols ${protocol} and ${other}`)
  }
  draft.setDefaults({ 'kafkastore.security.protocol': protocol })
  for (const [name, file] of Object.entries(BITNAMI_STORES)) {
    const path = `${BITNAMI_CERTS}/${file}`
    if (draft.service.readFile(path) !== null) draft.setDefaults({ [name]: path })
  }
  const [username, password] = ['USER', 'PASSWORD'].map((part) => {
    const variable = `${PREFIX}KAFKA_SASL_${part}`
    return splitList(secret(draft, `${variable}S`) ?? secret(draft, variable), /[,;]/)[0]
  })
  if (username === undefined || password === undefined) return
  const mechanism = draft.get('kafkastore.sasl.mechanism') ?? 'PLAIN'
  draft.setDefaults({
    'kafkastore.sasl.mechanism': mechanism,
    'kafkastore.sasl.jaas.config': loginConfig(mechanism, { username, password }),
  })
}

/** The REST API differs between releases, and the image's tag names one. */
function imitateRelease(draft: Draft): void {
  const tag = /schema-registry:(\d+)\.(\d+)/.exec(draft.service.image ?? '')
  if (tag === null || draft.get(API_VERSION_SETTING) !== undefined) return
  const given = `${tag[1]}.${tag[2]}`
  const release = Number(given) < 6.2 ? '6.2' : Number(given) > 8.3 ? '8.3' : given
  draft.properties[API_VERSION_SETTING] = release
  if (release === given) draft.inform(`the REST API responds as release ${release}`)
  else draft.warn(`the REST API responds as release ${release}, the nearest to ${given}`)
}
