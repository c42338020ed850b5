import { posix } from 'node:path'
import { namedBrokerImage } from '../images/identify.ts'
import { ContainerFiles } from '../model/container-files.ts'
import { commandLineOf, type ContainerSpec } from '../model/container-spec.ts'
import { JAAS_OPTION } from '../servers/servers.ts'
import { reachableText } from './reachable-text.ts'

/** Mounts the JAAS file that a broker's command makes, usually from a template with passwords. */
export async function withGeneratedJaas(service: ContainerSpec): Promise<ContainerSpec> {
  const { image, exclusion, environment, files, startup } = service
  const [path] = JAAS_OPTION.exec(environment['KAFKA_OPTS'] ?? '') ?? []
  if (exclusion !== null || namedBrokerImage(image) === null || !path?.startsWith('/'))
    return service

  const words = commandLineOf(startup)
  if (!reachableText(service, words).shell.includes(posix.basename(path))) return service

  const { generateFile } = await import('./generated-file.ts')
  const content = await generateFile(service, words, path)
  if (content === null) return service

  const mounts = new Map(files.mounts).set(path, { content })
  return { ...service, files: new ContainerFiles(mounts, files.workingDirectory) }
}
