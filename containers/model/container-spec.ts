import { ContainerFiles } from './container-files.ts'
import type { PortRange } from './ports.ts'

/** Null stands for the default of the base image. */
export interface Startup {
  entrypoint: readonly string[] | null
  command: readonly string[] | null
}

/** What a container's command has prepared when it calls the launcher of its server. */
export interface ContainerLaunch {
  readonly environment: Readonly<Record<string, string>>
  readonly files: ContainerFiles
  /** The launcher and its arguments, or empty for the image's own server. */
  readonly words: readonly string[]
  /** Why the launch may not reflect everything that the command does; null if it does. */
  readonly gap: string | null
}

/** One container, whether a Compose file, a request to the Docker API or a KafkaContainer defines it. */
export interface ContainerSpec {
  readonly name: string
  readonly containerName?: string | undefined
  /** For a service that is built, the image that its Dockerfile starts from. */
  readonly image: string | null
  readonly isBuilt: boolean
  readonly environment: Readonly<Record<string, string>>
  /** Required `env_file`s that do not exist. They matter only if the service is going to run. */
  readonly missingEnvFiles: readonly string[]
  readonly entrypoint: readonly string[] | null
  readonly command: readonly string[] | null
  /** The entry point and command that apply, with the defaults of the Dockerfile. */
  readonly startup: Startup
  /** Set once the shell has run the command up to the launcher. It then configures the server. */
  readonly launch?: ContainerLaunch
  /** The line at which the shell stopped that command, and the reason. */
  readonly launchStop?: string | undefined
  readonly postStart: readonly (readonly string[])[]
  readonly healthCheck: readonly string[]
  /** For each service that it depends on, whether that one must have exited with code 0. */
  readonly dependencies: ReadonlyMap<string, boolean>
  readonly restartsOnFailure: boolean
  /** Whether the file expects it to exit: it has `restart: no`, or a service awaits its completion. */
  readonly isOneShot: boolean
  readonly ports: readonly PortRange[]
  readonly usesHostNetwork: boolean
  readonly hostname: string
  /** The host names and addresses under which other services reach it, in lower case. */
  readonly names: readonly string[]
  readonly extraHosts: Readonly<Record<string, string | null>>
  readonly files: ContainerFiles
  readonly replicas: number
  /** Why the service is not selected, or null if it is. */
  readonly exclusion: string | null
}

export interface Project {
  readonly name: string
  readonly files: readonly string[]
  readonly services: readonly ContainerSpec[]
}

export function commandLineOf({ entrypoint, command }: Startup): string[] {
  return [...(entrypoint ?? []), ...(command ?? [])]
}

/** A container that no Compose file defines. */
export function plainSpec(
  fields: Partial<ContainerSpec> & Pick<ContainerSpec, 'name' | 'image'>,
): ContainerSpec {
  const { name, entrypoint = null, command = null } = fields
  return {
    isBuilt: false,
    environment: {},
    missingEnvFiles: [],
    entrypoint,
    command,
    startup: { entrypoint, command },
    postStart: [],
    healthCheck: [],
    dependencies: new Map(),
    restartsOnFailure: false,
    isOneShot: false,
    ports: [],
    usesHostNetwork: false,
    hostname: name,
    names: [name],
    extraHosts: {},
    files: new ContainerFiles(new Map()),
    replicas: 1,
    exclusion: null,
    ...fields,
  }
}
