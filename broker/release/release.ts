import type { Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { getOrInsert } from '../../src/base/get-or-insert.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import { RELEASE_CHANGES } from './release-changes.ts'
import { DEFAULT_RELEASE, parseRelease, type ReleaseName } from './release-names.ts'
import { buildReleaseTable, type ReleaseTable } from './release-table.ts'
import { resolveRules, type Rules } from './rules.ts'

/** The broker setting that selects a release. */
export const RELEASE_SETTING = 'kafkette.protocol.version'
/** In a cluster of mixed releases, the oldest one. It limits the feature levels until an upgrade. */
export const OLDEST_RELEASE_SETTING = 'kafkette.oldest.protocol.version'
/** Selects the behaviour of ZooKeeper mode in a release that has both modes. */
export const ZOOKEEPER_MODE_SETTING = 'kafkette.zookeeper.mode'

/** An inclusive range of versions. */
export interface VersionRange {
  readonly minVersion: number
  readonly maxVersion: number
}

/** A release of Apache Kafka that a node reproduces. */
export class Release {
  static readonly #instances = new Map<string, Release>()

  readonly name: ReleaseName
  readonly isDefault: boolean
  readonly rules: Rules
  /** Null for the default release, which the handlers and config keys define. */
  readonly table: ReleaseTable | null
  #inZooKeeperMode: Release | null = null

  private constructor(name: ReleaseName, rules: Rules, table: ReleaseTable | null) {
    this.name = name
    this.isDefault = name === DEFAULT_RELEASE
    this.rules = rules
    this.table = table
  }

  /** Null selects the default. Throws `ConfigError` for an unknown version. */
  static of(version: string | null): Release {
    const key = version ?? DEFAULT_RELEASE

    return getOrInsert(Release.#instances, key, () => {
      const name = parseRelease(key, RELEASE_SETTING)
      const table = name === DEFAULT_RELEASE ? null : buildReleaseTable(name, RELEASE_CHANGES)
      return new Release(name, resolveRules(name), table)
    })
  }

  /** This release in ZooKeeper mode, which finalizes no features. Throws `ConfigError` from 4.0 on. */
  withZooKeeper(): Release {
    const { name, rules, table } = this
    if (table === null || rules.requiresKRaft) {
      throw new ConfigError(
        `${ZOOKEEPER_MODE_SETTING} needs a release before 4.0, not Kafka ${name}`,
      )
    }

    this.#inZooKeeperMode ??= new Release(
      name,
      { ...rules, usesKRaft: false },
      { ...table, features: {} },
    )
    return this.#inZooKeeperMode
  }

  /** The versions of an API that a broker listener serves. `own` are the default release's. */
  versionsOf(apiKey: number, own: VersionRange): VersionRange | null {
    if (this.table === null) return own

    const row = this.table.apis[apiKey] ?? null
    return row === null
      ? null
      : { minVersion: row[0], maxVersion: Math.min(row[1], own.maxVersion) }
  }

  /** Whether the config APIs accept this resource type. */
  hasConfigResource(resourceType: number): boolean {
    const types = this.table?.configResources ?? ResourceType
    return Object.values(types).includes(resourceType)
  }
}

export function releaseOf(config: Config): Release {
  const release = Release.of(config.nullableString(RELEASE_SETTING))
  return config.boolean(ZOOKEEPER_MODE_SETTING) ? release.withZooKeeper() : release
}

/** The release that a node's unparsed properties select, in its default mode. */
export function selectedRelease(properties: Readonly<Record<string, string>>): Release {
  return Release.of(properties[RELEASE_SETTING] ?? null)
}
