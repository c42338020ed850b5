// Recognizes the web UIs of a project, whose ports the dashboard can take.
import { repositoryOf } from '../images/identify.ts'
import type { KafkaCluster } from '../servers/kafka-clusters.ts'
import { findPublished } from '../model/ports.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import type { ProjectPlan } from '../servers/plan.ts'
import type { Skipped } from '../servers/servers.ts'

interface Product {
  /** Matches the end of an image name without its tag. */
  readonly image: RegExp
  readonly port: number
  readonly alwaysHasLogin?: true
}

const PRODUCTS: readonly Product[] = [
  {
    image:
      /(kafka-?ui|kafbat-ui|akhq|kafkahq|kowl|(redpandadata|redpanda-data|vectorized)\/console)$/,
    port: 8080,
  },
  { image: /(kafdrop|kafka-manager|cmak)$/, port: 9000 },
  { image: /cp-(enterprise-)?control-center(-next-gen)?$/, port: 9021 },
  { image: /kafka-topics-ui$/, port: 8000 },
  { image: /kafka-magic$/, port: 80 },
  { image: /kpow(-[a-z]+)?$/, port: 3000 },
  { image: /(conduktor-(console|platform)|kafka-map|kouncil)$/, port: 8080, alwaysHasLogin: true },
  { image: /lensesio\/lenses(-hq)?$/, port: 9991, alwaysHasLogin: true },
]
/** These show other servers than brokers, so the dashboard does not replace them. */
const OTHER_UI = /((schema-registry|kafka-connect|debezium)-ui|zoonavigator(-web|-api)?)$/

const PORT_VARIABLES = [
  'SERVER_PORT',
  'SERVER_LISTENPORT',
  'MICRONAUT_SERVER_PORT',
  'CDK_LISTENING_PORT',
  'PORT',
]
/** The files that a UI reads without being told to. */
const CONFIG_FILES = [
  '/app/application.yml',
  '/application.yml',
  '/config/application.yml',
  '/etc/kafkaui/dynamic_config.yaml',
  '/etc/redpanda/redpanda-console-config.yaml',
  '/etc/confluent-control-center/control-center.properties',
]
const CONFIG_PATH = /(?<![\w./-])\/[\w./-]+\.(?:ya?ml|properties|conf|json)\b/g
/** A name and its value, in a variable, a command line, YAML, JSON or properties. */
const SETTING = /(?<![\w.-])([\w.-]+)["']?[ \t]*[:=](?=[ \t"']*(\w*))/g
/** Deliberately broad, because a missed login would open the cluster. */
const RESTRICTION =
  /auth|login|password|ldap|oidc|openid|saml|rbac|read.?only|security(?![._-]?protocol)/i

export interface KafkaUi extends Pick<Skipped, 'service' | 'notes'> {
  readonly cluster: KafkaCluster
  /** The published address. Null stands for every interface. */
  readonly hostIp: string | null
  readonly port: number
  /** Whether it may require a login, or is read-only. */
  readonly isRestricted: boolean
}

interface Candidates extends Pick<ProjectPlan, 'clusters'> {
  readonly skipped: readonly Pick<Skipped, 'service' | 'notes'>[]
}

export function isKafkaUi(image: string): boolean {
  const name = repositoryOf(image)
  return OTHER_UI.test(name) || PRODUCTS.some((product) => product.image.test(name))
}

/** The selected UIs that publish a port. */
export function findKafkaUis({ skipped, clusters }: Candidates): readonly KafkaUi[] {
  const candidates = clusters.filter(({ brokers }) => brokers.length > 0)
  const [first] = candidates

  return skipped.flatMap(({ service, notes }) => {
    const name = repositoryOf(service.image ?? '')
    const product = PRODUCTS.find(({ image }) => image.test(name))
    const address = product && publishedAddress(service, product)
    if (!product || !address || first === undefined || service.exclusion !== null) return []

    const { text, isComplete } = readSettings(service)
    const settings = [...text.matchAll(SETTING)].map(([, key = '', value = '']) => ({ key, value }))
    // An address such as `kafka:29092` looks like a setting.
    const hosts = new Set(
      settings.filter(({ value }) => /^\d+$/.test(value)).map(({ key }) => key.toLowerCase()),
    )
    const cluster = candidates.find(({ brokers }) =>
      brokers.some((broker) => broker.service.names.some((each) => hosts.has(each))),
    )
    const isRestricted =
      product.alwaysHasLogin === true ||
      !isComplete ||
      settings.some(
        ({ key, value }) => RESTRICTION.test(key) && !/^(false|disabled|none)$/i.test(value),
      )

    return [{ service, notes, cluster: cluster ?? first, ...address, isRestricted }]
  })
}

function publishedAddress(
  { environment, ports, usesHostNetwork }: ContainerSpec,
  product: Product,
): Pick<KafkaUi, 'hostIp' | 'port'> | undefined {
  const port =
    PORT_VARIABLES.map((name) => Number(environment[name])).find((each) => each > 0) ?? product.port
  if (usesHostNetwork) return { hostIp: null, port }

  return [port, ...ports.map(({ target }) => target)].flatMap((each) =>
    findPublished(ports, each),
  )[0]
}

function readSettings({
  environment,
  entrypoint,
  command,
  files,
  missingEnvFiles,
}: ContainerSpec): {
  readonly text: string
  readonly isComplete: boolean
} {
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`)
  const given = [...variables, ...(entrypoint ?? []), ...(command ?? [])].join('\n')

  try {
    const mounted = [...CONFIG_FILES, ...(given.match(CONFIG_PATH) ?? [])].map(
      (path) => files.read(path) ?? '',
    )
    const text = [given, ...mounted].join('\n').replaceAll(/^[ \t]*#.*/gm, '')
    return { text, isComplete: missingEnvFiles.length === 0 }
  } catch {
    // A file that cannot be read must not stop the project.
    return { text: given, isComplete: false }
  }
}
