// Selects the services whose commands set up Kafka.
import { namedBrokerImage } from '../images/identify.ts'
import { commandLineOf, type ContainerSpec } from '../model/container-spec.ts'
import type { Server, Skipped } from '../servers/servers.ts'
import type { ServiceErrors } from '../servers/service-errors.ts'
import { processWordsOf } from './process-words.ts'
import { reachableText } from './reachable-text.ts'
import { imageHooks, setsUpKafka } from './setup-commands.ts'

const SETUP_PROGRAM =
  /\b(jikkou|topicctl|julie-?ops|kafka-(gitops|topology-builder|security-manager)|kafkactl|kcctl|kafka-mirror-maker|connect-(standalone|mirror-maker))\b/
const SETUP_CODE = /create_?(topics|acls)\(|\bNewTopic\b|"kafka_(topic|acl)"|\bKafkaTopic\b/i
const SETUP_NAME =
  /init|set-?up|creat|bootstrap|provision|regist(er|rat)|seed|configur|terraform|topics?$|acls?$/i
const KAFKA_NAME = /kafka|topic|connect|debezium|redpanda|broker|acl/i
const OTHER_NAME =
  /db|sql|postgres|mongo|minio|bucket|s3|elastic|cassandra|airflow|superset|clickhouse|pinot/i
const NOT_A_SCRIPT = 'it appears to set up Kafka, but Kafkette runs only shell scripts'

export interface InitCommand {
  /** The service attribute that contains the script. */
  readonly source: 'command' | 'entrypoint' | 'post_start' | 'healthcheck'
  readonly words: readonly string[]
}

export interface InitScript {
  readonly service: ContainerSpec
  readonly commands: readonly InitCommand[]
  /** All text that the script may run. It shows whether a failure concerns security. */
  readonly text: string
}

/** Adds a warning to each service that sets up Kafka without a shell script. */
export function findScripts(
  services: readonly ContainerSpec[],
  servers: readonly Server[],
  skipped: readonly Skipped[],
  errors: ServiceErrors,
): InitScript[] {
  return services.flatMap((service) => {
    if (service.exclusion !== null) return []

    const other = skipped.find((each) => each.service === service && each.kind === 'other')
    const [main, ...hooks] = commandsOf(service, other === undefined)
    const commands = [main, ...hooks].filter(({ words }) => setsUpKafka(service, words))
    if (other !== undefined && commands.length === 0 && seemsToSetUp(service, main, servers)) {
      if (servers.some(isOpenWithoutAcls) && mayCreateAcls(service, main))
        errors.add(service, `${NOT_A_SCRIPT}, and topics without ACLs are open`)
      if (main.words[0]?.endsWith('sh')) commands.push(main)
      else
        other.notes.push({
          level: 'warning',
          text: `${NOT_A_SCRIPT}, so its topics or other changes are missing`,
        })
    }

    const texts = commands.flatMap(({ words }) => {
      const reachable = reachableText(service, words)
      return [reachable.shell, reachable.other]
    })
    return commands.length === 0 ? [] : [{ service, commands, text: texts.join('\n') }]
  })
}

/** Whether its variables or its command have the address of a broker. */
export function namesBroker(
  { environment, startup }: ContainerSpec,
  servers: readonly Server[],
): boolean {
  const values = Object.values(environment)
  const text = [...values, ...commandLineOf(startup)].join(' ')
  const hosts = new Set([
    ...values,
    ...(text.toLowerCase().match(/(?<![\w.-])[\w.-]+(?=:\d)/g) ?? []),
  ])

  return servers.some(
    ({ kind, service }) => kind === 'broker' && service.names.some((name) => hosts.has(name)),
  )
}

/** Whether a missing ACL may leave a resource open, instead of closed. */
export function isOpenWithoutAcls({ properties }: Server): boolean {
  const isAllowed = properties['allow.everyone.if.no.acl.found']?.trim().toLowerCase() === 'true'
  return isAllowed && Boolean(properties['authorizer.class.name'])
}

export function mentionsAcls(text: string): boolean {
  return /(?<![a-z])acls?(?![a-z])|aclbinding|createacls|principal/i.test(text)
}

function commandsOf(
  service: ContainerSpec,
  isServer: boolean,
): [main: InitCommand, ...hooks: InitCommand[]] {
  const { startup, postStart, healthCheck } = service
  const command = startup.command ?? []
  const source =
    command.join('').length < (startup.entrypoint ?? []).join('').length ? 'entrypoint' : 'command'
  const extras = isServer ? imageHooks(service) : []

  return [
    { source, words: processWordsOf(service) },
    ...extras.map((path) => ({ source: 'entrypoint', words: [path] }) as const),
    ...postStart.map((words) => ({ source: 'post_start', words }) as const),
    { source: 'healthcheck', words: healthCheck },
  ]
}

function seemsToSetUp(
  service: ContainerSpec,
  { words }: InitCommand,
  servers: readonly Server[],
): boolean {
  const { name, image, dependencies } = service
  const { shell, other } = reachableText(service, words)
  if (SETUP_PROGRAM.test(`${image} ${shell}`)) return true
  // A service that runs before a broker prepares its volumes or certificates.
  if (servers.some((each) => each.kind === 'broker' && each.service.dependencies.has(name)))
    return false
  if (namedBrokerImage(image) !== null && /(^|\s)(?!\S*kafka-)\S*\.sh\b/.test(words.join(' ')))
    return true

  const hasNoPorts = service.ports.length === 0
  if (hasNoPorts && SETUP_CODE.test(`${shell}\n${other}`)) return true

  const needsServer = servers.some((server) => dependencies.has(server.service.name))
  // `search-setup` prepares the service `search`.
  const [stem = ''] = name.split(/[-_]/)
  const setsUpOther =
    OTHER_NAME.test(`${name} ${image}`) ||
    [...dependencies.keys()].some(
      (each) =>
        each.startsWith(stem) &&
        !SETUP_NAME.test(each) &&
        !servers.some((server) => server.service.name === each),
    )
  const hasSetupName = [name, image ?? '', ...words.slice(0, 2)].some(
    (each) => SETUP_NAME.test(each) && !/^-|infinity/.test(each),
  )
  const isClient = namesBroker(service, servers)
  const isJob = hasSetupName || (service.isOneShot && isClient)
  return (
    hasNoPorts && isJob && (KAFKA_NAME.test(name) || ((needsServer || isClient) && !setsUpOther))
  )
}

function mayCreateAcls(service: ContainerSpec, { words }: InitCommand): boolean {
  const { name, image, files, environment } = service
  const { shell, other } = reachableText(service, [...words, ...files.mounts.keys()], true)
  return mentionsAcls([name, image, shell, other, ...Object.keys(environment)].join(' '))
}
