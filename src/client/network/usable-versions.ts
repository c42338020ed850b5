import { apis } from '../../wire/messages/index.ts'

export interface UsableVersion {
  readonly key: number
  /** Null if this client does not know the API. */
  readonly name: string | null
  /** Null if the broker does not support the API. */
  readonly served: readonly [min: number, max: number] | null
  /** The highest version that both sides support, or null if there is none. */
  readonly usable: number | null
}

/**
 * Lists all broker APIs, and any others that the broker supports, sorted by key. This is separate
 * from the admin client because it loads every message schema.
 */
export function usableVersions(
  served: ReadonlyMap<number, readonly [min: number, max: number]>,
): readonly UsableVersion[] {
  const known = new Map(apis.map((api) => [api.key, api]))
  const brokerApis = apis.filter(({ listeners }) => listeners.includes('broker'))
  const keys = new Set([...served.keys(), ...brokerApis.map(({ key }) => key)])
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
