// Every supported version of every API returns a response that can be encoded, both for an empty
// request and for topics, groups and partitions that do not exist.
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { API_HANDLERS } from '../../../tools/api-routes.ts'
import { startCluster, type Cluster, type NodeEvent } from '../../../fixture/index.ts'
import type { Api, Field, Input } from '../../../src/wire/schema.ts'
import { ask } from '../../support/client/raw-client.ts'
import { versionsOf } from '../../support/client/wire-arbitraries.ts'

const events: NodeEvent[] = []
const clusters = new Map<string | undefined, Cluster>()
const OLDER_RELEASES = ['2.8', '3.9'] as const

beforeAll(async () => {
  const onEvent = (event: NodeEvent): void => void events.push(event)
  for (const protocol of [undefined, ...OLDER_RELEASES]) {
    clusters.set(protocol, await startCluster({ brokers: 1, onEvent, protocol }))
  }
})

afterAll(async () => {
  for (const cluster of clusters.values()) await cluster.stop()
})

const served = API_HANDLERS.filter(({ listeners }) => listeners.includes('broker')).flatMap(
  ({ api, minVersion, maxVersion }) =>
    versionsOf(api.request)
      .filter((version) => version <= maxVersion)
      .flatMap((version) =>
        (version < minVersion ? OLDER_RELEASES : [undefined]).map((release) => ({
          api,
          version,
          release,
          broker: () => clusters.get(release)!.broker(1),
          name: `${api.name} v${version} ${release ?? ''}`.trim(),
        })),
      ),
)

describe('every served version', () => {
  it.each(served)('$name answers an empty request', async ({ api, version, broker }) => {
    expect(await ask(broker(), api, version, emptyBody(api, version))).toBeDefined()
    expect(events.filter(({ kind }) => kind === 'response.failed')).toEqual([])
  })

  it.each(served)(
    '$name answers about things that do not exist',
    async ({ api, version, broker }) => {
      const body = bodyOf(api.request.fields, version) as Input<unknown>
      expect(await ask(broker(), api, version, body)).toBeDefined()
      expect(events.filter(({ kind }) => kind === 'response.failed')).toEqual([])
    },
  )

  const removed = served.filter(({ release }) => release === '3.9')
  it.each(removed)('$name is rejected by the default release', async ({ api, version }) => {
    const broker = clusters.get(undefined)!.broker(1)
    await expect(ask(broker, api, version, emptyBody(api, version))).rejects.toThrow(/closed/)
  })

  const withInt64 = served.filter(({ api }) => /int64/i.test(JSON.stringify(api.request.fields)))
  it.each(withInt64)(
    '$name responds to int64 values beyond 2^53',
    async ({ api, version, broker }) => {
      for (const int64 of [2 ** 63 - 1024, -(2 ** 60)]) {
        const body = bodyOf(api.request.fields, version, int64) as Input<unknown>
        expect(await ask(broker(), api, version, body)).toBeDefined()
      }
      expect(events.filter(({ kind }) => kind === 'response.failed')).toEqual([])
    },
  )
})

/** The default ACL code, 0, means UNKNOWN and makes the broker close the connection. */
const ANY_ACL = { resourceTypeFilter: 1, patternTypeFilter: 3, operation: 1, permissionType: 1 }
const ACL_CODES: ReadonlySet<string> = new Set([
  ...Object.keys(ANY_ACL),
  'resourceType',
  'resourcePatternType',
])

/** ApiVersions requires the client software name. Most other fields keep their defaults. */
function emptyBody(api: Api<unknown, unknown>, version: number): Input<unknown> {
  return api.key === 18 && version >= 3
    ? { clientSoftwareName: 'test', clientSoftwareVersion: '1' }
    : { timeoutMs: 100, rebalanceTimeoutMs: 100, acks: 1, ...ANY_ACL }
}

/** Builds a request with one element per array, a name in each string and no tagged fields. */
function bodyOf(
  fields: readonly Field[],
  version: number,
  int64?: number,
): Record<string, unknown> {
  const body: Record<string, unknown> = {}
  for (const field of fields) {
    if (!isIn(field.versions, version) || field.tagged !== undefined) continue
    const isArray = field.type.startsWith('[]')
    const value = valueOf(field, isArray ? field.type.slice(2) : field.type, version, int64)
    if (value === undefined) continue
    body[field.name] = isArray ? [value] : value
  }
  return body
}

function valueOf(field: Field, type: string, version: number, int64?: number): unknown {
  if (field.fields !== undefined) return bodyOf(field.fields, version, int64)
  if (field.name === 'transactionalId') return undefined
  if (field.name.endsWith('imeoutMs')) return 100
  if (field.name === 'acks' || ACL_CODES.has(field.name)) return 1
  if (type === 'string') return 'nothing'
  return /int64/i.test(type) ? int64 : undefined
}

function isIn(range: string | undefined, version: number): boolean {
  if (range === undefined) return true
  const [low, high] = range.endsWith('+') ? [range.slice(0, -1), 'Infinity'] : range.split('-')
  return version >= Number(low) && version <= Number(high ?? low)
}
