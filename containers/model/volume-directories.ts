// A named volume is a temporary directory, which the containers that mount it read like a bind mount.
import { join } from 'node:path'
import { ContainerFiles } from './container-files.ts'
import type { ContainerSpec } from './container-spec.ts'

/** Has the volume's files and log directories, once there are any. */
export function directoryOfVolume(root: string, name: string): string {
  return join(root, `volume-${encodeURIComponent(name)}`)
}

export function withVolumesIn(root: string, spec: ContainerSpec): ContainerSpec {
  const { mounts, workingDirectory } = spec.files
  const located = [...mounts].map(([target, source]) => {
    const { volume } = source
    if (volume === undefined) return [target, source] as const
    return [target, { volume, path: join(directoryOfVolume(root, volume), 'files') }] as const
  })
  return { ...spec, files: new ContainerFiles(new Map(located), workingDirectory) }
}
