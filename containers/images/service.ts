// The types of a container definition, and of the server settings that it is translated to.
import type { TopicsOption } from '../../fixture/index.ts'
import type { ReleaseName, ScramUser } from '../../fixture/internal.ts'
import type { Properties } from '../../src/client/index.ts'

export type { ScramUser }

export type Environment = Readonly<Record<string, string | undefined>>
export type { Properties }

/** One container, as a Compose file or `docker run` describes it. */
export interface ServiceDefinition {
  /** Null if it is unknown. The variables then identify the image. */
  readonly image: string | null
  /** A name under which other containers reach this one. */
  readonly hostname: string
  readonly env: Environment
  /** The words of the service's entry point and command. */
  readonly command: readonly string[]
  /** Whether the command also runs as an init script. */
  readonly runsCommand?: boolean
  /** Whether a shell has run the command, so that `command` is only the server's launcher. */
  readonly isLaunch?: boolean | undefined
  /** The line at which that shell stopped, and the reason. */
  readonly launchStop?: string | undefined
  /** The text of the mounted scripts that the image runs before its server. */
  readonly hookText?: string
  /** The text of the file at a container path, or null if none is mounted there. */
  readonly readFile: (path: string) => string | null
  /** Like `readFile`, but parses the file as YAML. */
  readonly readYaml: (path: string) => unknown
}

/** A setting from the environment. */
export interface VariableSetting {
  readonly variable: string
  readonly name: string
  readonly value: string
}

/** A note never contains a secret. A warning means that the service may behave differently. */
export interface Note {
  readonly level: 'info' | 'warning'
  readonly text: string
}

/** The Kafka release that a broker runs as. A warning means that its image contains another one. */
export interface ReleaseChoice {
  readonly name: ReleaseName
  /** A clause that can follow "because". */
  readonly reason: string
  readonly level: Note['level']
}

/** How a broker without KRaft settings finds the rest of its cluster. See `formClusters`. */
export interface Membership {
  readonly style: 'zookeeper' | 'redpanda' | 'single'
  /** Brokers that share any of these addresses belong to one cluster. */
  readonly addresses: readonly string[]
  /** The name under which the other brokers reach this one. */
  readonly hostname: string
}

/**
 * A broker, a controller or both. Hosts, ports and paths in the properties are the container's. As
 * in Kafka, an advertised listener without a host stands for the container's host name, and
 * `advertised.listeners` defaults to `listeners`.
 */
export interface BrokerService {
  readonly kind: 'broker'
  readonly release: ReleaseChoice
  readonly properties: Properties
  /** The variable that each setting came from, for error messages. */
  readonly variables: ReadonlyMap<string, string>
  readonly clusterId: string | null
  /** The image's log directory, which applies if the properties name none. */
  readonly dataDirectory: string | null
  /** The credentials to write when the node is formatted. */
  readonly users: readonly ScramUser[]
  readonly topics: TopicsOption
  /** The properties of a schema registry in the same container, as in Redpanda. */
  readonly registry: Properties | null
  /** The `ssl.*` properties of Redpanda's admin API and HTTP Proxy, by port. */
  readonly httpTls?: ReadonlyMap<number, Properties>
  /** Null if the properties describe a KRaft node. */
  readonly membership: Membership | null
  readonly notes: readonly Note[]
}

/** A distributed Connect worker or a schema registry. Its `listeners` property is always set. */
export interface RestService {
  readonly kind: 'connect' | 'registry'
  readonly properties: Properties
  readonly notes: readonly Note[]
}

export interface SkippedService {
  readonly kind: 'zookeeper' | 'other'
  readonly notes: readonly Note[]
}

export type ImageService = BrokerService | RestService | SkippedService
