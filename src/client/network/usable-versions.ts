import { apis } from '../../wire/messages/index.ts'

export interface UsableVersion {
  readonly key: number
  /** Null for an API that this client does not know. */
  readonly name: string | null
  /** Null: the broker does not serve it. */
  readonly served: readonly [min: number, max: number] | null
  /** The newest version that both know; null when there is none. */
  readonly usable: number | null
}

/**
 * What a broker serves of the APIs that clients ask brokers for, and what it serves besides; in order of key. Apart from
 * the admin client, which need not load the tables of all messages.
 */
export function usableVersions(
  served: ReadonlyMap<number, readonly [min: number, max: number]>,
): readonly UsableVersion[] {
  const known = new Map(apis.map((api) => [api.key, api]))
  const asked = apis.filter(({ listeners }) => listeners.includes('broker'))
  const keys = new Set([...served.keys(), ...asked.map(({ key }) => key)])
  return [...keys]
    .sort((a, b) => a - b)
    .map((key) => {
      const api = known.get(key)
      const range = served.get(key) ?? null
      const newest = api?.request.validVersions[1] ?? -1
      const stable = api?.latestVersionUnstable === true ? newest - 1 : newest
      const usable = Math.min(stable, range?.[1] ?? -1)
      const isUsable = range !== null && usable >= range[0]
      return { key, name: api?.name ?? null, served: range, usable: isUsable ? usable : null }
    })
}
