// Runs the scripts that only write files to a named volume, before the servers that read them are planned.
import { identifyCommand } from '../images/identify.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import { processWordsOf } from './process-words.ts'
import { reachableText } from './reachable-text.ts'
import { setsUpKafka } from './setup-commands.ts'

/** A script that Kafkette cannot run to its end leaves no files. Only such a project loads the shell. */
export async function fillVolumes(services: readonly ContainerSpec[]): Promise<void> {
  const selected = services.filter(({ exclusion }) => exclusion === null)
  const visited = new Set<ContainerSpec>()

  const visit = async (service: ContainerSpec): Promise<void> => {
    if (visited.has(service)) return
    visited.add(service)
    for (const other of selected) if (service.dependencies.has(other.name)) await visit(other)
    if (!mayFillVolume(service, selected)) return

    const { dryRun } = await import('./dry-run.ts')
    const { shell, outcome } = await dryRun(service, processWordsOf(service), false, {})
    if (outcome.kind !== 'stopped') await shell.files.exchangeVolumes()
  }
  for (const service of selected) await visit(service)
}

function mayFillVolume(service: ContainerSpec, selected: readonly ContainerSpec[]): boolean {
  const isShared = (volume: string): boolean =>
    selected.some((other) => other !== service && other.files.volumes.includes(volume))
  const words = processWordsOf(service)
  if (words.length === 0 || !service.files.volumes.some(isShared)) return false

  const kind = identifyCommand(service, [reachableText(service, words).shell])
  return kind === 'other' && !setsUpKafka(service, words)
}
