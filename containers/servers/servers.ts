// Decides which services of a project become Kafkette servers, and with which settings.
import { mkdtempSync, writeFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { ConfigError } from '../../src/base/errors.ts'
import { readYamlFile } from '../../src/real/yaml-file.ts'
import {
  describeRelease,
  fileReaders,
  formClusters,
  translateService,
  withHostPaths,
  withKerberosFiles,
  type BrokerService,
  type Membership,
  type Note,
  type Properties,
  type ImageService as Translation,
} from '../images/index.ts'
import { reachableText } from '../init/reachable-text.ts'
import { imageHooks, setsUpKafka } from '../init/setup-commands.ts'
import { commandLineOf, type Project, type ContainerSpec } from '../model/container-spec.ts'
import type { ServiceErrors } from './service-errors.ts'

/** Variables that would let a Compose file choose the code that a server's threads or children run. */
const RUNTIME_VARIABLE = /^(NODE_(?!ID$|ROLE$)|LD_|DYLD_|OPENSSL_|KAFKETTE_|(PATH|HOME|TMPDIR)$)/i
const MAX_SERVERS = 100
const NO_SERVER: Translation = { kind: 'other', notes: [] }
const JAAS_OPTION = /(?<=-Djava\.security\.auth\.login\.config==?)[^\s"']+/

/** One process. Its addresses are the container's until `planNetwork` replaces them. */
export interface Server {
  readonly service: ContainerSpec
  readonly kind: 'broker' | 'connect' | 'registry'
  readonly properties: Record<string, string>
  /** The properties with the container's addresses and paths. */
  readonly given: Properties
  /** The service's variables, for config providers and the REST servers' JAAS files. */
  readonly environment: Readonly<Record<string, string>>
  readonly notes: Note[]
  readonly broker: BrokerService | null
  /** The kind of cluster that a broker's settings were written for, or null for KRaft. */
  readonly origin: Membership['style'] | null
  /** The ZooKeeper addresses by which a tool would find the broker. */
  readonly zookeeper: readonly string[]
}

/** A service that is not a server. It may still have an init script. */
export interface Skipped {
  readonly service: ContainerSpec
  readonly kind: 'excluded' | 'zookeeper' | 'other'
  readonly reason: string
  readonly notes: Note[]
}

export type FormClusters = (translations: readonly Translation[]) => readonly Translation[]

/**
 * `scratch` receives the files that exist only in the Compose file. A service with an
 * error is skipped and added to `errors`. Throws `ConfigError` for an error of the whole project.
 */
export function findServers(
  project: Project,
  scratch: string,
  protocol: string | undefined,
  errors: ServiceErrors,
  form: FormClusters = formClusters,
): { readonly servers: Server[]; readonly skipped: Skipped[] } {
  const translations = project.services.map((service): Translation => {
    if (service.exclusion !== null) return NO_SERVER
    return errors.attempt(service, () => translate(service, scratch, protocol)) ?? NO_SERVER
  })
  if (translations.filter((each) => 'properties' in each).length > MAX_SERVERS) {
    throw new ConfigError(`A project may have at most ${MAX_SERVERS} Kafka services`)
  }
  const [servers, skipped]: [Server[], Skipped[]] = [[], []]
  for (const [index, translation] of form(translations).entries()) {
    const [service, original] = [project.services[index], translations[index]]
    if (service === undefined) continue
    const notes = [...translation.notes]
    if (!('properties' in translation)) {
      const kind = service.exclusion === null ? translation.kind : 'excluded'
      skipped.push({ service, kind, reason: skipReason(service, translation), notes })
      continue
    }
    const hostPathOf = hostPaths(service, scratch)
    const broker = translation.kind === 'broker' ? translation : null
    if (broker !== null) notes.unshift(describeRelease(broker.release))
    const { environment } = service.launch ?? service
    const mapped = withHostPaths(translation.properties, hostPathOf)
    const membership = original?.kind === 'broker' ? original.membership : null
    const server: Server = {
      service,
      kind: translation.kind,
      properties: {
        ...(errors.attempt(service, () => withKerberosFiles(mapped, environment, hostPathOf)) ??
          mapped),
      },
      given: translation.properties,
      environment: errors.attempt(service, () => serverEnvironment(service, scratch)) ?? {},
      notes: [...serviceNotes(service), ...notes],
      broker,
      origin: membership?.style ?? null,
      zookeeper: membership?.addresses ?? [],
    }
    servers.push(server)
    if (broker?.registry) {
      const properties = { ...withHostPaths(broker.registry, hostPathOf) }
      servers.push({
        ...server,
        kind: 'registry',
        properties,
        given: broker.registry,
        notes: [],
        broker: null,
      })
    }
  }
  return { servers, skipped }
}

function translate(
  service: ContainerSpec,
  scratch: string,
  protocol: string | undefined,
): Translation {
  // A Dockerfile's CMD may turn a broker's image into an init service.
  const runsCommand = setsUpKafka(service, commandLineOf(service.startup))
  const { launch } = service
  const isLaunch = launch?.gap === null
  const definition = {
    image: service.image,
    hostname: service.hostname,
    env: (launch ?? service).environment,
    command: isLaunch ? launch.words : commandLineOf(runsCommand ? service.startup : service),
    runsCommand,
    isLaunch,
    launchStop: service.launchStop,
    hookText: reachableText(service, imageHooks(service)).shell,
    ...fileReaders(hostPaths(service, scratch), readYamlFile),
  }
  const translation = translateService(definition, protocol)
  const [missing] = service.missingEnvFiles
  if (missing !== undefined && 'properties' in translation) {
    throw new ConfigError(`its env_file ${missing} does not exist`)
  }
  return translation
}

function skipReason({ exclusion, image }: ContainerSpec, { kind, notes }: Translation): string {
  if (exclusion !== null) return exclusion
  if (kind === 'zookeeper') return 'KRaft replaces ZooKeeper'
  if (image === '') return 'its image name is empty'
  if (notes.some(({ level }) => level === 'warning')) return 'an unsupported server'
  return 'not a broker, Connect worker or schema registry'
}

function serviceNotes({ isBuilt, replicas }: ContainerSpec): Note[] {
  const texts = [
    isBuilt && 'the image is not built; the RUN steps of its Dockerfile are not executed',
    replicas > 1 && `running one replica instead of ${replicas}`,
  ]
  return texts.flatMap((text) => (text === false ? [] : [{ level: 'warning', text }]))
}

function hostPaths(
  service: ContainerSpec,
  scratch: string,
): (containerPath: string) => string | null {
  const { files } = service.launch ?? service
  return (containerPath) => {
    const { path = null, content } = files.find(containerPath) ?? {}
    return content === undefined ? path : writeScratchFile(scratch, containerPath, content)
  }
}

function writeScratchFile(
  scratch: string,
  containerPath: string,
  content: string | Buffer,
): string {
  const path = join(mkdtempSync(join(scratch, 'file-')), posix.basename(containerPath))
  writeFileSync(path, content, { mode: 0o600 })
  return path
}

/** A REST server reads its JAAS file itself, and that file names a password file in the container. */
function serverEnvironment(service: ContainerSpec, scratch: string): Record<string, string> {
  const { environment, files } = service.launch ?? service
  const hostPathOf = hostPaths(service, scratch)
  const copyJaasFile = (path: string): string => {
    const text = files
      .read(path)
      ?.replaceAll(
        /(?<=\bfile\s*=\s*")[^"]+/g,
        (file) => hostPathOf(file)?.replaceAll('\\', '/') ?? file,
      )
    return text === undefined ? path : writeScratchFile(scratch, path, text)
  }
  return Object.fromEntries(
    Object.entries(environment)
      .filter(([name]) => !RUNTIME_VARIABLE.test(name))
      .map(([name, value]) => [name, value.replace(JAAS_OPTION, copyJaasFile)]),
  )
}
