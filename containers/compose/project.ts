// The services of a Compose project, as `docker compose up` would create them.
import { existsSync } from 'node:fs'
import { ConfigError } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { ContainerFiles, type FileSource } from '../model/container-files.ts'
import type { Project, ContainerSpec } from '../model/container-spec.ts'
import { readBuild } from './dockerfile.ts'
import { readEnvFile } from './env-file.ts'
import type { Variables } from './interpolation.ts'
import {
  mergeProject,
  type LocatedService,
  type MergedProject,
  type ProjectOptions,
} from './project-files.ts'

export interface SelectionOptions extends ProjectOptions {
  /** Default: `COMPOSE_PROFILES`. */
  readonly profiles?: readonly string[] | undefined
  /** Selects only these services and their dependencies. */
  readonly services?: readonly string[] | undefined
  /** Leaves these services out, even if others depend on them. */
  readonly skip?: readonly string[] | undefined
}

/** Throws `ConfigError`, which names the file and the line or attribute. */
export function loadProject(options: SelectionOptions): Project {
  const merged = mergeProject(options)
  const exclusions = findExclusions(merged, options)
  const allLinks = Object.values(merged.services).flatMap((service) => service.links ?? [])
  const links = Map.groupBy(new Set(allLinks), firstPart)
  const services = Object.entries(merged.services).map(([name, definition]) => {
    const service = resolveService(name, definition, merged, links)
    const exclusion = exclusions.get(name) ?? (service.replicas === 0 ? 'it has no replicas' : null)
    return { ...service, exclusion }
  })
  return { name: merged.name, files: merged.files, services }
}

function findExclusions(
  { services, variables }: MergedProject,
  options: SelectionOptions,
): Map<string, string> {
  const names = Object.keys(services)
  const { skip = [], services: given = [] } = options
  // `kafkette compose up` is what users of Docker type.
  const named = given[0] === 'up' && !names.includes('up') ? given.slice(1) : given
  for (const name of [...named, ...skip]) {
    if (!names.includes(name)) {
      const hint = didYouMean(name, names) || `; its services are ${names.join(', ')}`
      throw new ConfigError(`The project has no service "${name}"${hint}`)
    }
  }
  const active = options.profiles ?? variables.get('COMPOSE_PROFILES')?.split(/\s*,\s*/) ?? []
  const isEnabled = (name: string): boolean => {
    const { profiles = [] } = services[name] ?? {}
    return profiles.length === 0 || active.some((each) => each === '*' || profiles.includes(each))
  }
  const selected = new Set(named.length > 0 ? named : names.filter(isEnabled))
  for (const name of selected) {
    const { depends_on = {}, links = [] } = services[name] ?? {}
    for (const other of [...Object.keys(depends_on), ...links.map(firstPart)]) {
      if (named.length > 0 || isEnabled(other)) selected.add(other)
    }
  }
  const exclusions = new Map(skip.map((name) => [name, 'named in --skip']))
  for (const name of names.filter((each) => !selected.has(each))) {
    const profile = `needs --profile ${services[name]?.profiles?.join(' or ')}`
    exclusions.set(name, named.length > 0 ? 'not selected' : profile)
  }
  return exclusions
}

function resolveService(
  name: string,
  definition: LocatedService,
  project: MergedProject,
  links: ReadonlyMap<string, readonly string[]>,
): Omit<ContainerSpec, 'exclusion'> {
  // With `network_mode: service:app`, the ports and names of `app` also reach this service.
  const owner = /^service:(.*)/.exec(definition.network_mode ?? '')?.[1] ?? name
  const network = project.services[owner] ?? definition
  const { scope, build, env_file: envFiles = [] } = definition
  const buildArguments = assign(new Map(), build?.args, scope.variables)
  const stage = build === undefined ? null : readBuild(build, scope.directory, buildArguments)
  const environment = new Map<string, string>()
  for (const file of envFiles) {
    if (existsSync(file.path)) readEnvFile(file, scope.variables, environment)
  }
  assign(environment, definition.environment, scope.variables)
  const mounts = new Map<string, FileSource>([
    ...[...(stage?.files ?? [])].map(([target, path]) => [target, { path }] as const),
    ...findMounts(name, definition, project),
  ])
  return {
    name,
    containerName: definition.container_name,
    image: stage?.image ?? definition.image ?? null,
    isBuilt: stage !== null,
    environment: Object.fromEntries([...(stage?.environment ?? []), ...environment]),
    missingEnvFiles: envFiles
      .filter(({ path, isRequired }) => isRequired && !existsSync(path))
      .map(({ path }) => path),
    entrypoint: definition.entrypoint ?? null,
    command: definition.command ?? null,
    startup: {
      entrypoint: definition.entrypoint ?? stage?.entrypoint ?? null,
      // An entry point in the Compose file also discards the image's command.
      command: definition.command ?? (definition.entrypoint ? null : stage?.command) ?? null,
    },
    postStart: definition.post_start ?? [],
    healthCheck: definition.healthcheck?.test ?? [],
    dependencies: new Map([
      ...(definition.links ?? []).map((link) => [firstPart(link), false] as const),
      ...Object.entries(definition.depends_on ?? {}).map(
        ([other, { condition }]) =>
          [other, condition === 'service_completed_successfully'] as const,
      ),
    ]),
    restartsOnFailure: /^(on-failure|always|unless-stopped)/.test(definition.restart ?? ''),
    isOneShot:
      /^(no|false)$/.test(definition.restart ?? '') ||
      Object.values(project.services).some(
        ({ depends_on }) => depends_on?.[name]?.condition === 'service_completed_successfully',
      ),
    ports: network.ports ?? [],
    usesHostNetwork: network.network_mode === 'host',
    hostname: definition.hostname ?? name,
    names: [
      ...new Set([
        name.toLowerCase(),
        ...findNames(owner, network, project.name, links.get(owner)),
      ]),
    ],
    extraHosts: definition.extra_hosts ?? {},
    files: new ContainerFiles(mounts, definition.working_dir ?? stage?.workingDirectory),
    replicas: Number(definition.deploy?.replicas ?? definition.scale ?? 1),
  }
}

/** A name without a value takes the project's variable, or is removed if there is none. */
function assign(
  entries: Map<string, string>,
  assignments: Readonly<Record<string, string | null>> | undefined,
  variables: Variables,
): Map<string, string> {
  for (const [name, given] of Object.entries(assignments ?? {})) {
    const value = given ?? variables.get(name)
    if (value === undefined) entries.delete(name)
    else entries.set(name, value)
  }
  return entries
}

function findMounts(
  name: string,
  definition: LocatedService,
  project: MergedProject,
): (readonly [string, FileSource])[] {
  const others = (definition.volumes_from ?? []).map((each) => project.services[firstPart(each)])
  const volumes = [...others, definition].flatMap((each) => Object.entries(each?.volumes ?? {}))
  const references = (['configs', 'secrets'] as const).flatMap((kind) =>
    Object.entries(definition[kind] ?? {}).map(([target, key]) => {
      const source = project[kind][key]
      if (source !== undefined) return [target, source] as const
      throw new ConfigError(`services.${name}.${kind}: "${key}" is not defined under "${kind}"`)
    }),
  )
  return [...volumes, ...references]
}

function findNames(
  name: string,
  definition: LocatedService,
  project: string,
  links: readonly string[] = [],
): string[] {
  const { hostname, domainname, container_name: container, networks = { default: [] } } = definition
  const names = [
    name,
    hostname,
    hostname && domainname && `${hostname}.${domainname}`,
    container,
    `${project}-${name}-1`,
    `${project}_${name}_1`,
    ...Object.entries(networks).flatMap(([network, aliases]) => [
      ...aliases,
      ...[name, container ?? name].flatMap((host) => [
        `${host}.${network}`,
        `${host}.${project}_${network}`,
      ]),
    ]),
    ...links.map((link) => link.split(':')[1]),
  ]
  return names.flatMap((each) => (each ? [each.toLowerCase()] : []))
}

function firstPart(text: string): string {
  return text.replace(/:.*/, '')
}
