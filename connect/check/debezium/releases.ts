// Looks up what each release of Debezium defines. A release is a minor version, such as 2.7.
import { ConfigError } from '../../../src/base/errors.ts'
import { RELEASE_CHANGES, RELEASES } from './release-changes.ts'
import type { PluginChanges, SettingFacts } from './setting-facts.ts'

/** The settings under these prefixes go to Kafka clients and other stores, which define them. */
const PASSED_ON = /^(?:database\.history|schema\.history\.internal)(?=\.)/
/** The settings that some releases read without declaring them, or declare without reading them. */
const READ_BY: Readonly<Record<string, { readonly from: string; readonly until?: string }>> = {
  'column.propagate.source.type': { from: '1.0' },
  'datatype.propagate.source.type': { from: '1.1' },
  'heartbeat.topics.prefix': { from: '1.0', until: '2.0' },
}

/** Null if the text is not a version such as 2.7 or 2.7.4.Final, or if it is not covered. */
export function releaseOf(version: string): string | null {
  const [, release = ''] = /^v?(\d+\.\d+)(?:\.\w[\w.-]*)?$/.exec(version.trim()) ?? []
  return RELEASES.includes(release) ? release : null
}

/** Like `releaseOf`, but throws `ConfigError`. */
export function requireRelease(version: string): string {
  const release = releaseOf(version)
  if (release !== null) return release
  throw new ConfigError(
    `--debezium-version must be a release from ${RELEASES[0]} to ${RELEASES.at(-1)}, such as 2.7 or 2.7.4.Final, not "${version}". For another version, pass its jars with --java-plugin-path`,
  )
}

export function isBefore(release: string, other: string): boolean {
  return RELEASES.indexOf(release) < RELEASES.indexOf(other)
}

/** One connector or transform across the releases. */
export class PluginHistory {
  static readonly #all = new Map<string, PluginHistory>()
  /** The releases that have the plugin, oldest first. */
  readonly releases: readonly string[]
  /** The releases in which the plugin's jar was examined. */
  readonly covered: readonly string[]
  readonly names: ReadonlySet<string>
  readonly #settings = new Map<string, ReadonlyMap<string, SettingFacts | null>>()

  private constructor(className: string, changes: PluginChanges) {
    let settings = new Map<string, SettingFacts | null>()
    for (const [release, changed] of Object.entries(changes)) {
      settings = new Map([...settings, ...Object.entries(changed)])
      this.#settings.set(release, settings)
    }
    this.releases = Object.keys(changes)
    this.names = new Set(settings.keys())

    const connector = Object.entries(RELEASE_CHANGES).find(
      ([name]) => name.endsWith('Connector') && className.startsWith(name.replace(/\w+$/, '')),
    )
    this.covered = connector === undefined ? RELEASES : Object.keys(connector[1])
  }

  /** Null if no release that was examined has the class. */
  static of(className: string): PluginHistory | null {
    const changes = RELEASE_CHANGES[className]
    if (changes === undefined) return null

    const history = PluginHistory.#all.get(className) ?? new PluginHistory(className, changes)
    PluginHistory.#all.set(className, history)
    return history
  }

  /** Null if the release does not read the setting. */
  factsOf(name: string, release: string): SettingFacts | null {
    const settings = this.#settings.get(release)
    if (!this.names.has(name)) return settings?.get(PASSED_ON.exec(name)?.[0] ?? '') ? {} : null

    const facts = settings?.get(name) ?? null
    const { from, until } = READ_BY[name] ?? {}
    if (from === undefined) return facts
    const isRead = !isBefore(release, from) && (until === undefined || isBefore(release, until))
    return isRead ? (facts ?? {}) : null
  }

  /** The first release after `release` in which the setting passes the test. */
  findLater(
    name: string,
    release: string,
    test: (facts: SettingFacts | null) => boolean,
  ): string | undefined {
    return this.releases.find((each) => isBefore(release, each) && test(this.factsOf(name, each)))
  }
}
