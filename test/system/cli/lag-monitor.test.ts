import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { Admin } from '../../../src/client/index.ts'
import { eventually } from '../../support/eventually.ts'
import { kafkette, type CliProcess } from '../../support/process/cli-process.ts'

const ODD_GROUPS = ['a/b?c#%2F', '<b>"é"\\\n', '__proto__', '€'.repeat(10_000)]
const directory = mkdtempSync(join(tmpdir(), 'kafkette-lag-'))
let k: Cluster
let monitor: CliProcess
let url: string

function configFile(name: string, content: string) {
  writeFileSync(join(directory, name), content)
  return join(directory, name)
}

function lagMonitor(...args: string[]) {
  return kafkette('lag-monitor', '--bootstrap-server', k.bootstrapServers, '--port', '0', ...args)
}

async function call(path: string, method = 'GET') {
  const response = await fetch(`${url}/v3/kafka${path}`, { method })
  return { code: response.status, ...((await response.json()) as object) }
}

/** `fetch` does not allow a Host header. */
function getWith(path: string, headers: Record<string, string> = {}) {
  return new Promise<string>((resolve, reject) => {
    get(`${url}${path}`, { headers }, (response) => {
      text(response).then((body) => resolve(`${response.statusCode} ${body}`), reject)
    }).on('error', reject)
  })
}

beforeAll(async () => {
  k = await startCluster({ topics: { orders: { partitions: 2 } } })
  await k.produce(
    'orders',
    ['a', 'b', 'c'].map((value) => ({ value, partition: 0 })),
  )
  const admin = new Admin({ 'bootstrap.servers': k.bootstrapServers }, realPorts())
  for (const group of ['billing', 'billing', 'denied', 'gone', ...ODD_GROUPS]) {
    await admin.groups.alterOffsets(group, [{ topic: 'orders', partition: 0, offset: 1 }])
  }
  await admin.close()
  monitor = lagMonitor(
    ...'--json --cluster-name test --intervals 2 --group-denylist ^denied$'.split(' '),
    ...'--allowed-host lag.example --expire-group 30d --command-config'.split(' '),
    configFile('typo', 'client.id=watcher\nclient.rak=a'),
  )
  const [line] = await monitor.text(/^.*\n/)
  url = (JSON.parse(line) as { url: string }).url
  await eventually(async () => expect(await getWith('/burrow/admin/ready')).toBe('200 READY'))
})

afterAll(async () => {
  await monitor.stop()
  await k.stop()
  rmSync(directory, { recursive: true })
})

describe('kafkette lag-monitor', () => {
  it('describes the cluster and its topics', async () => {
    expect(await getWith('/burrow/admin')).toBe('200 GOOD')
    expect(await call('')).toEqual({
      code: 200,
      error: false,
      message: 'cluster list returned',
      clusters: ['test'],
      request: { url: '/v3/kafka', host: hostname() },
    })
    expect(await call('/test')).toMatchObject({
      module: { servers: [k.bootstrapServers], 'client-profile': { 'client-id': 'watcher' } },
    })
    expect(await call('/test/topic')).toMatchObject({ topics: ['__consumer_offsets', 'orders'] })
    expect(await call('/test/topic/orders')).toMatchObject({ offsets: [3, 0] })
    const consumers = ['billing', 'gone', ...ODD_GROUPS].sort()
    expect(await call('/test/topic/orders/consumers')).toMatchObject({ consumers })
    expect(await call('/test/consumer')).toMatchObject({ consumers })
  })

  it('reports all partitions under /lag, and only unhealthy ones under /status', async () => {
    const unhealthy = { partition: 0, current_lag: 2, end: { offset: 1, lag: null } }
    const group = { cluster: 'test', status: 'ERR', partition_count: 2, totallag: 2 }
    expect(await call('/test/consumer/billing/lag')).toMatchObject({
      status: { ...group, partitions: [unhealthy, { status: 'OK', end: null }] },
    })
    expect(await call('/test/consumer/billing/status')).toMatchObject({
      status: { ...group, partitions: [unhealthy] },
    })
    expect(await call('/test/consumer/gone')).toMatchObject({
      topics: { orders: [{ offsets: [null, { offset: 1 }], 'current-lag': 2 }, { offsets: [] }] },
    })
  })

  it('accepts any group ID in URLs and metric labels', async () => {
    const metrics = await getWith('/metrics')
    for (const group of ODD_GROUPS) {
      const path = `/test/consumer/${encodeURIComponent(group)}/lag`
      expect(await call(path)).toMatchObject({ code: 200, status: { group } })
      const labels = `cluster="test",consumer_group=${JSON.stringify(group)}`
      expect(metrics).toContain(`burrow_kafka_consumer_lag_total{${labels}} 2\n`)
    }
  })

  it("exports a partition's offset and status only when its window is full", async () => {
    const metrics = await getWith('/metrics')
    const names = (group: string) =>
      [...metrics.matchAll(/^burrow_kafka_(\w+)\{.*group="(\w+)".*partition="0"/gm)]
        .filter((match) => match[2] === group)
        .map((match) => match[1])
    expect(names('gone')).toEqual(['consumer_partition_lag'])
    expect(names('billing')).toEqual([
      'consumer_partition_lag',
      'consumer_current_offset',
      'topic_partition_status',
    ])
    expect(metrics).toContain('consumer_status{cluster="test",consumer_group="billing"} 3\n')
    expect(metrics).toContain('partition_offset{cluster="test",topic="orders",partition="0"} 3\n')
  })

  it('forgets a group or one of its topics on DELETE', async () => {
    await call('/test/consumer/gone/topic/other', 'DELETE')
    expect(await call('/test/consumer/gone')).toMatchObject({ code: 200 })
    expect(await call('/test/consumer/gone', 'DELETE')).toMatchObject({ code: 200, error: false })
    expect(await call('/test/consumer/gone/lag')).toMatchObject({
      code: 404,
      status: { group: 'gone', status: 'NOTFOUND', complete: 1 },
    })
    expect(await getWith('/metrics')).not.toContain('"gone"')
  })

  it.each([
    ['/other', 404],
    ['/other/consumer/billing', 404],
    ['/test/topic/constructor', 404],
    ['/test/nothing', 404],
    ['/test/consumer/%E0%A4', 400],
  ])('rejects %s with %i', async (path, code) => {
    expect(await call(path)).toMatchObject({ code, error: true, message: expect.any(String) })
  })

  it('rejects a foreign Host or Origin', async () => {
    expect(await getWith('/metrics', { host: 'other.example' })).toMatch(/^403 .*--allowed-host/)
    expect(await getWith('/v3/kafka', { origin: 'https://other.example' })).toMatch(/^403 /)
    expect(await getWith('/v3/kafka', { host: 'lag.example' })).toMatch(/^200 /)
  })

  it.for<[string, () => string[], number]>([
    ['Expected a number from 0 to 1', () => ['--minimum-complete', '2'], 2],
    ['Expected a host name', () => ['--host', ''], 2],
    ['cannot read --command-config: ENOENT', () => ['--command-config', join(directory, 'no')], 2],
    ['GSSAPI', () => ['--command-config', configFile('sasl', 'security.protocol=SASL_SSL')], 2],
    ['EADDRINUSE', () => ['--port', new URL(url).port], 1],
  ])('fails with "%s"', async ([message, args, code]) => {
    const result = await lagMonitor(...args()).end()
    expect(result).toMatchObject({ code, stdout: '', stderr: expect.stringContaining(message) })
    expect(result.stderr).not.toContain('    at ')
  })

  it('warns once about an outage, keeps serving, and exits when its input closes', async () => {
    await k.broker(1).kill()
    await monitor.text(/cannot be reached/, 'stderr')
    expect(await call('/test/consumer/billing/lag')).toMatchObject({ status: { totallag: 2 } })
    monitor.child.stdin.end()
    const { code, stderr } = await monitor.end()
    expect(code).toBe(0)
    expect(stderr.trimEnd().split('\n')).toEqual([
      'warning: unknown client setting "client.rak" (did you mean "client.rack"?)',
      `warning: ${k.bootstrapServers} cannot be reached (ECONNREFUSED), trying again`,
    ])
  })
})
