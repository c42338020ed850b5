import { expect, it } from 'vitest'
import { ResourceType } from '../../../../broker/metadata/configs-image.ts'
import { UpgradeAudit } from '../../../../broker/upgrade/upgrade-audit.ts'
import { auditedNode, exchangeOf } from './audited-node.ts'

const API_KEYS = { Fetch: 1, ApiVersions: 18, ShareFetch: 78 }

function connect(release = '3.9', origin: object = {}) {
  const node = auditedNode(release)
  const audit = new UpgradeAudit(node.services)

  const request = (
    name: keyof typeof API_KEYS,
    apiVersion: number,
    clientId: string | null = 'app',
  ) => {
    const apiKey = API_KEYS[name]
    const handler = { api: { name, key: apiKey }, minVersion: 4, maxVersion: 18 }
    audit.onRequest(origin as never, handler as never, { apiKey, apiVersion, clientId } as never)
  }
  const respond = (api: string, body: object, errors: string[] = []) =>
    audit.onResponse(origin as never, exchangeOf(api, body, errors), {})
  return { ...node, audit, request, respond }
}

it.each([
  ['ApiVersions', 'ApiVersions', 4, 'app'],
  ["a follower's request", 'Fetch', 12, 'broker-2-fetcher-0'],
  ['an API of a later release', 'ShareFetch', 4, 'app'],
  ['a version of a later release', 'Fetch', 18, 'app'],
] as const)('does not count %s as used by a client', (_, api, version, clientId) => {
  const { request, events } = connect()
  request(api, version, clientId)

  expect(events).toEqual([])
})

it('reports a version that neither release has', () => {
  const { request, events } = connect()
  request('ShareFetch', 0)

  expect(events).toMatchObject([{ severity: 'breaks', subject: 'ShareFetch v0' }])
})

it('reports each request and finding once for each client of a connection', () => {
  const { request, events } = connect()
  for (const version of [3, 17, 3, 17]) request('Fetch', version)
  request('Fetch', 17, null)

  expect(events).toMatchObject([
    { clientId: 'app', subject: 'Fetch v3' },
    { clientId: 'app', version: 3 },
    { clientId: 'app', version: 17 },
    { clientId: '', version: 17 },
  ])
})

it('does not check a request that its connection repeats', () => {
  const { request, respond, events } = connect()
  request('Fetch', 12)
  respond('ApiVersions', { clientSoftwareName: 'lib', clientSoftwareVersion: '1' })
  request('Fetch', 12)

  expect(events).toHaveLength(1)
})

it('starts over after 10,000 events, to limit its memory use', () => {
  const { request, events } = connect()
  for (let client = 0; client <= 10_000; client += 1) request('Fetch', 12, String(client))
  request('Fetch', 12, '0')

  expect(events.at(-1)).toMatchObject({ clientId: '0' })
})

it.each([
  [true, [{ subject: 'SCRAM nonce' }]],
  [false, []],
])('reports a SCRAM nonce only if it has a prefix: %s', (hasPrefixedNonce, findings) => {
  const { request, events } = connect('3.9', { sasl: { hasPrefixedNonce } })
  request('Fetch', 12)

  expect(events).toMatchObject([...findings, { api: 'Fetch' }])
})

it.each<[string, string, string[], string | null]>([
  ['ApiVersions', 'lib', [], 'lib'],
  ['ApiVersions', '', [], null],
  ['ApiVersions', 'lib', ['INVALID_REQUEST'], null],
  ['Metadata', 'lib', [], null],
])(
  'after %s with the name %j and the errors %j, the software is %s',
  (api, clientSoftwareName, errors, software) => {
    const { request, respond, events } = connect()
    respond(api, { clientSoftwareName, clientSoftwareVersion: '' }, errors)
    request('Fetch', 12)

    expect(events).toMatchObject([{ software }])
  },
)

it.each([
  ['2.8', 1],
  ['3.9', 0],
])('applies the ZooKeeper rules only without KRaft: %s', (release, count) => {
  const { respond, events } = connect(release)
  respond('CreatePartitions', { timeoutMs: 0 })

  expect(events).toHaveLength(count)
})

it('reports a stored config without a client', () => {
  const { audit, services, stored, events } = connect()
  const changedConfigs = [{ resourceType: ResourceType.TOPIC, resourceName: 't' }]
  stored.set('segment.bytes', '1024')
  audit.onMetadata({ changedConfigs } as never, services.image())

  expect(events).toMatchObject([{ severity: 'breaks', topic: 't', clientId: null }])
})
