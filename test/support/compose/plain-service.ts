import { ContainerFiles, type FileSource } from '../../../containers/model/container-files.ts'
import { plainSpec, type ContainerSpec } from '../../../containers/model/container-spec.ts'
import type { Server } from '../../../containers/servers/servers.ts'

/** By container path. A string is the content of a file. */
export type Mounts = Readonly<Record<string, FileSource | string>>

export interface ServiceFields extends Partial<ContainerSpec> {
  readonly mounts?: Mounts
  readonly dependsOn?: readonly string[]
}

export function containerFiles(mounts: Mounts = {}): ContainerFiles {
  const sources = Object.entries(mounts).map(
    ([path, source]) => [path, typeof source === 'string' ? { content: source } : source] as const,
  )
  return new ContainerFiles(new Map<string, FileSource>(sources))
}

/** A service that needs no Compose file. */
export function plainService({
  mounts,
  dependsOn = [],
  ...fields
}: ServiceFields = {}): ContainerSpec {
  const dependencies = new Map(dependsOn.map((each) => [each, false]))
  return plainSpec({
    name: 'job',
    image: 'own',
    dependencies,
    files: containerFiles(mounts),
    ...fields,
  })
}

export function plainServer(fields: Partial<Server> = {}): Server {
  const service = plainService({ name: 'kafka' })
  return {
    service,
    kind: 'broker',
    properties: {},
    given: {},
    environment: {},
    notes: [],
    broker: null,
    origin: null,
    zookeeper: [],
    ...fields,
  }
}
