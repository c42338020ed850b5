import { statSync } from 'node:fs'
import { readLimitedText } from '../../src/real/input-file.ts'
import type { Properties, ServiceDefinition } from './service.ts'
import { splitList } from './variables.ts'

/** Returns the path on this machine for a container path, or null if nothing is mounted there. */
export type HostPathOf = (containerPath: string) => string | null

/** Key stores, trust stores and the files of OAuth assertions, under any prefix. */
const FILE_SETTING =
  /(^|\.)(ssl\.(key|trust)store\.location|sasl\.oauthbearer\.assertion\.[\w.]*file)$/

/** `readYaml` is a parameter so that a caller that does not need it does not load the library. */
export function fileReaders(
  hostPathOf: HostPathOf,
  readYaml: (hostPath: string) => unknown,
): Pick<ServiceDefinition, 'readFile' | 'readYaml'> {
  const reader =
    <T>(read: (hostPath: string) => T) =>
    (containerPath: string): T | null => {
      const path = hostPathOf(containerPath)
      return path !== null && isFile(path) ? read(path) : null
    }
  return { readFile: reader(readLimitedText), readYaml: reader(readYaml) }
}

/**
 * Replaces the container paths of stores, plugins and file config providers. Log directories are
 * left to the caller. A path that is not mounted stays, so that the server's error names it.
 */
export function withHostPaths(properties: Properties, hostPathOf: HostPathOf): Properties {
  const map = (path: string): string => hostPathOf(path.trim()) ?? path
  const entries = Object.entries(properties).map(([name, value]) => {
    if (name === 'plugin.path' || name.endsWith('.param.allowed.paths')) {
      return [name, splitList(value).map(map).join(',')]
    }
    if (FILE_SETTING.test(name) && !value.includes('${')) return [name, map(value)]
    return [name, value.replaceAll(/(?<=\$\{\w{1,100}:)\/[^:}]*(?=:)/g, map)]
  })
  return Object.fromEntries(entries) as Properties
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile()
  } catch {
    return false
  }
}
