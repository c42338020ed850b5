import { identifyCommand } from '../images/identify.ts'
import { commandLineOf, type ContainerSpec } from '../model/container-spec.ts'
import { reachableText } from './reachable-text.ts'

/** Adds the launch of a server whose command is a script. Only such a command loads the shell. */
export async function withLaunch(service: ContainerSpec): Promise<ContainerSpec> {
  if (service.exclusion !== null) return service

  const words = commandLineOf(service.startup)
  const { shell: text } = reachableText(service, words)
  const isScript = /(^|\/)(ba)?sh$/.test(words[0] ?? '') || text !== words.join(' ')
  if (!isScript || identifyCommand(service, [text]) === 'other') return service

  const { findLaunch } = await import('./find-launch.ts')
  return { ...service, ...(await findLaunch(service, words)) }
}
