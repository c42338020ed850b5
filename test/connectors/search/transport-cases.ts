import { expect, test } from 'vitest'
import { PASSWORD, USER } from '../../../fixture/launch/servers/external-server.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { failureOf, waitUntil } from '../../support/fixture/connector-runs.ts'
import { TEST_CERTIFICATE, TEST_KEY } from '../../support/ports/test-certificate.ts'
import { startProxy, type Intercept, type Reply } from './search-proxy.ts'
import {
  AIVEN,
  byKey,
  deadLetterQueue,
  ELASTIC,
  numbered,
  type SearchSetup,
} from './search-setup.ts'

const OVERLOADED = { status: 429, error: { type: 'rejected_execution_exception', reason: 'full' } }
const NEVER = new Promise<Reply>(() => undefined)

export function transportCases(s: SearchSetup) {
  retryCases(s)
  batchCases(s)
  securityCases(s)
}

/** Intercepts only bulk requests, which are numbered from 1. */
function onBulk(handle: (request: Parameters<Intercept>[0], n: number) => ReturnType<Intercept>) {
  let count = 0
  const intercept: Intercept = (request) =>
    request.isBulk ? handle(request, (count += 1)) : request.forward()
  return intercept
}

function retryCases(s: SearchSetup) {
  test('retries of requests and of single items keep the order of upserts', async () => {
    const intercept = onBulk(async ({ body, forward }, n) => {
      if (n === 1) return { status: 429, text: JSON.stringify(OVERLOADED) }
      if (n > 2) return await forward()
      const { text } = await forward(body.split('\n').slice(2).join('\n'))
      const { items } = JSON.parse(text) as { items: object[] }
      return { status: 200, text: JSON.stringify({ items: [{ update: OVERLOADED }, ...items] }) }
    })
    using proxy = await startProxy(s.server.url, intercept)
    const values = [{ a: 1, b: 1 }, { a: 2, c: 2 }, { c: 3 }, { d: 4 }]
    const records = values.map((value) => ({ key: 'k', value }))
    const settings = { 'write.method': 'upsert', 'batch.size': 2, 'linger.ms': 60_000 }
    await s.write('ordered', ELASTIC, records, { ...settings, 'connection.url': proxy.url })
    expect(await s.documents('ordered')).toEqual({ k: { a: 2, b: 1, c: 3, d: 4 } })
  })

  test('a dead node is skipped, and a lost response causes no version conflict', async () => {
    const intercept = onBulk(async ({ forward }, n) => {
      const reply = await forward()
      return n === 1 ? { status: 504, text: '' } : reply
    })
    using proxy = await startProxy(s.server.url, intercept)
    const urls = `127.0.0.1:${await findFreePort()},${proxy.url}`
    await s.write('failover', AIVEN, numbered(3), { 'connection.url': urls })
    expect(await s.documents('failover')).toEqual(byKey(numbered(3)))
  })

  test.for([
    ['exhausted', { status: 429, text: '' }, /HTTP 429 \(max.retries=2 reached\)/, 3],
    ['bad-request', { status: 400, text: '' }, /write a batch: HTTP 400/, 1],
    ['not-search', { status: 200, text: '<html>' }, /does not have 1 results/, 1],
  ] as const)('the %s task fails without a commit', async ([name, reply, message, attempts]) => {
    let count = 0
    using proxy = await startProxy(
      s.server.url,
      onBulk((_, n) => ((count = n), reply)),
    )
    await s.sink(name, ELASTIC, numbered(1), { 'connection.url': proxy.url, 'max.retries': 2 })
    expect(await failureOf(s.k, name)).toMatch(message)
    expect([count, await s.committed(name)]).toEqual([attempts, 0])
  })
}

function batchCases(s: SearchSetup) {
  test('requests respect bulk.size.bytes, are compressed, and are split after a 413', async () => {
    const sizes: number[] = []
    const intercept = onBulk(({ body, headers, forward }) => {
      if (headers['content-encoding'] === 'gzip') sizes.push(body.length)
      return body.includes('"k7"') ? { status: 413, text: '' } : forward()
    })
    using proxy = await startProxy(s.server.url, intercept)
    await s.write('sized', ELASTIC, numbered(20), {
      ...deadLetterQueue('sized'),
      'connection.url': proxy.url,
      'connection.compression': true,
      'bulk.size.bytes': 500,
    })
    expect(Math.max(...sizes)).toBeGreaterThan(400)
    expect(Math.max(...sizes)).toBeLessThanOrEqual(500)
    expect(await s.deadLetters('sized')).toEqual([7])
    expect(await s.documents('sized')).toEqual(byKey(numbered(20).toSpliced(7, 1)))
  })

  test('an upsert that makes its whole request invalid goes to the dead letter queue', async () => {
    // The server parses the documents of upserts before it runs any item.
    const intercept = onBulk(({ body, forward }) => forward(body.replace('"n":2', '"n":2,"n":2')))
    using proxy = await startProxy(s.server.url, intercept)
    const settings = { 'connection.url': proxy.url, 'write.method': 'upsert' }
    await s.write('unparsable', ELASTIC, numbered(4), {
      ...deadLetterQueue('unparsable'),
      ...settings,
    })
    expect(await s.deadLetters('unparsable')).toEqual([2])
    expect(await s.documents('unparsable')).toEqual(byKey(numbered(4).toSpliced(2, 1)))
  })

  test('a frozen server gets max.in.flight.requests, and the full buffer fails the task', async () => {
    let count = 0
    using proxy = await startProxy(
      s.server.url,
      onBulk((_, n) => ((count = n), NEVER)),
    )
    await s.sink('frozen', AIVEN, numbered(50), {
      'connection.url': proxy.url,
      'batch.size': 2,
      'max.in.flight.requests': 3,
      'max.buffered.records': 10,
      'flush.timeout.ms': 300,
    })
    expect(await failureOf(s.k, 'frozen')).toContain('max.buffered.records is reached')
    await waitUntil(async () => (await proxy.connections()) === 0)
    expect([count, await s.committed('frozen')]).toEqual([3, 0])
  })

  test('a commit stops at the first unacknowledged record', async () => {
    const release = Promise.withResolvers<void>()
    const intercept = onBulk(async ({ body, forward }) => {
      if (body.includes('"k2"')) await release.promise
      return await forward()
    })
    using proxy = await startProxy(s.server.url, intercept)
    const settings = { 'connection.url': proxy.url, 'batch.size': 1, 'flush.timeout.ms': 100 }
    await s.sink('held', AIVEN, numbered(5), settings)
    await s.waitForCommit('held', 2)
    await waitUntil(async () => (await s.hits('held')).length === 4)
    expect(await s.committed('held')).toBe(2)
    release.resolve()
    await s.waitForCommit('held', 5)
  })
}

function securityCases(s: SearchSetup) {
  const login = `Basic ${btoa(`${USER}:${PASSWORD}`)}`
  const startSecured = (requestCert: boolean) =>
    startProxy(
      s.server.url,
      ({ headers, forward }) =>
        headers.authorization === login ? forward() : { status: 401, text: '' },
      { key: TEST_KEY, cert: TEST_CERTIFICATE, ca: TEST_CERTIFICATE, requestCert },
    )
  const connection = (url: string) => ({
    'connection.url': url,
    'connection.username': USER,
    'connection.password': PASSWORD,
  })

  test('mutual TLS and basic authentication work together', async () => {
    using proxy = await startSecured(true)
    await s.write('mutual', ELASTIC, numbered(1), {
      ...connection(proxy.url),
      'elastic.security.protocol': 'SSL',
      'elastic.https.ssl.truststore.type': 'PEM',
      'elastic.https.ssl.truststore.certificates': TEST_CERTIFICATE,
      'elastic.https.ssl.keystore.type': 'PEM',
      'elastic.https.ssl.keystore.key': TEST_KEY,
      'elastic.https.ssl.keystore.certificate.chain': TEST_CERTIFICATE,
    })
    expect(await s.documents('mutual')).toEqual(byKey(numbered(1)))
  })

  test.for([
    ['untrusted', { 'max.retries': 0 }, 'self-signed certificate'],
    [
      'wrong-login',
      { 'connection.trust.all.certificates': true, 'connection.password': 'wrong-secret' },
      'rejected the login (HTTP 401)',
    ],
  ] as const)('the %s task fails without showing secrets', async ([name, settings, message]) => {
    using proxy = await startSecured(false)
    await s.sink(name, AIVEN, numbered(1), { ...connection(proxy.url), ...settings })
    const trace = await failureOf(s.k, name)
    expect(trace).toContain(message)
    expect(trace).not.toContain('-secret')
  })
}

export function crashCases(s: SearchSetup) {
  test("the server's own 429 responses are retried", async () => {
    let rejections = 0
    const intercept = onBulk(async ({ body, forward }, n) => {
      // Doubling the first request causes a rejection even if no two requests overlap.
      const reply = await forward(n === 1 ? body.repeat(2) : body)
      if (reply.text.includes('"status":429')) rejections += 1
      return reply
    })
    using proxy = await startProxy(s.server.url, intercept)
    // Any two of these exceed the node's indexing pressure limit.
    const value = { text: 'tree '.repeat(120_000) }
    const records = numbered(5).map(({ key }) => ({ key, value }))
    const settings = { 'batch.size': 1, 'max.retries': 20, 'retry.backoff.ms': 10 }
    await s.write('pressure', AIVEN, records, { ...settings, 'connection.url': proxy.url })
    expect(rejections).toBeGreaterThan(0)
    expect(await s.hits('pressure')).toHaveLength(5)
  })

  test('killing the server, a broker and the worker mid-stream loses nothing', async () => {
    await s.removeConnectors()
    // The server restarts faster without the indices of the other tests.
    await s.rest('DELETE', '_data_stream/*')
    await s.rest('DELETE', '*')
    const worker = s.k.connect.worker(1)
    const kills = [
      () => worker.kill().then(() => worker.start()),
      () => Promise.all([s.server.restart(), s.k.broker(1).kill()]),
    ]
    const created = Promise.withResolvers<void>()
    const lastRecovery = Promise.withResolvers<unknown>()
    let recovery: Promise<unknown> = Promise.resolve()
    // Each kill drops a request. Later requests wait for the recovery, which keeps backoffs short.
    const intercept = onBulk(async ({ forward }, n) => {
      await created.promise
      await recovery
      const kill = n % 25 === 0 ? kills.shift() : undefined
      if (kill === undefined) return await forward()
      recovery = kill()
      if (kills.length === 0) lastRecovery.resolve(recovery)
      throw new Error('Dropped')
    })
    using proxy = await startProxy(s.server.url, intercept)
    const records = numbered(800)
    const settings = {
      'connection.url': proxy.url,
      'batch.size': 20,
      'max.buffered.records': 100,
      'flush.timeout.ms': 180_000,
      // Otherwise each held request times out, and a slow restart uses up the retries.
      'read.timeout.ms': 120_000,
      'max.retries': 10,
      'consumer.override.session.timeout.ms': 1500,
    }
    const names = ['crash-elastic', 'crash-aiven'] as const
    await Promise.all([
      s.sink(names[0], ELASTIC, records, settings),
      s.sink(names[1], AIVEN, records, { ...settings, 'behavior.on.version.conflict': 'ignore' }),
    ])
    created.resolve()
    await lastRecovery.promise
    for (const name of names) {
      await s.waitForCommit(name, records.length)
      expect(await s.documents(name)).toEqual(byKey(records))
    }
  })
}
