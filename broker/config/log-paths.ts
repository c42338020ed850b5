import type { Config } from '../../src/base/config-def.ts'
import { LOG_DIR_NAMES } from './config.ts'

export interface LogPaths {
  /** `log.dirs`, or else `log.dir`, without duplicates. */
  readonly logs: readonly string[]
  /** `metadata.log.dir`, which defaults to the first log directory. */
  readonly metadata: string
}

export function logPathsOf(config: Config): LogPaths {
  const configured = config.list('log.dirs')
  const logs = [...new Set(configured.length > 0 ? configured : config.list('log.dir'))]
  return { logs, metadata: config.nullableString('metadata.log.dir') ?? logs[0] ?? '' }
}

/** The path by which clients know an entry of `log.dirs`. */
export function logDirNameOf(config: Config, path: string): string {
  const name = config.list(LOG_DIR_NAMES)[logPathsOf(config).logs.indexOf(path)]
  return name === undefined ? path : withoutFinalSlash(name)
}

/** The entry of `log.dirs` that a client means. Any other name is returned unchanged. */
export function logDirPathOf(config: Config, name: string): string {
  const wanted = withoutFinalSlash(name)
  const index = config.list(LOG_DIR_NAMES).findIndex((each) => withoutFinalSlash(each) === wanted)
  return logPathsOf(config).logs[index] ?? name
}

function withoutFinalSlash(path: string): string {
  return path.replace(/(?<=.)\/$/, '')
}

/** The entries of `log.dirs` that receive no new replicas, or `*`. */
export function cordonedPathsOf(config: Config): readonly string[] {
  return config.list('cordoned.log.dirs').map((name) => logDirPathOf(config, name))
}

/** Returns Kafka's error message for an invalid cordoned.log.dirs (KIP-1066), or null. */
export function validateCordonedDirs(config: Config, cordoned: readonly string[]): string | null {
  if (cordoned.includes('*')) {
    if (cordoned.length === 1) return null
    return 'requirement failed: When cordoned.log.dirs is set to *, it must not contain other values'
  }
  const { logs } = logPathsOf(config)
  const missing = cordoned.filter((name) => !logs.includes(logDirPathOf(config, name)))
  if (missing.length === 0) return null
  return (
    'requirement failed: All entries in cordoned.log.dirs must be present in log.dirs or log.dir. ' +
    `Missing entries : ${missing.join(', ')}`
  )
}
