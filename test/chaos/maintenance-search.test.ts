// Rehearses maintenance in the simulated search, in real worker processes.
import { describe, expect, it } from 'vitest'
import { RELAY, service } from '../support/simulated-service.ts'

/** Replaces the bootstrap address with the brokers' addresses of the moment. */
const PINNED = `const { Kafka } = await import('kafkajs')
  const admin = kafka.admin(); const { brokers } = await admin.describeCluster(); await admin.disconnect()
  const pinned = new Kafka({ brokers: brokers.map(({ host, port }) => host + ':' + port), logLevel: 0 })
  const own = pinned.consumer({ groupId: 'billing' })
  await own.subscribe({ topic: 'orders', fromBeginning: true })
  await own.run({ eachMessage: ({ message }) => producer.send(invoice(message)) })`

const IN_RACK = `const own = kafka.consumer({ groupId: 'billing', rackId: process.env.KAFKA_CLIENT_RACK })
  await own.subscribe({ topic: 'orders', fromBeginning: true })
  await own.run({ eachMessage: ({ message }) => producer.send(invoice(message)) })`

const AT_LATEST = `await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: ({ message }) => producer.send(invoice(message)) })`

describe('simulated maintenance', () => {
  it('passes a correct relay, and says why it lacks some faults', async () => {
    const { verdict, coverage, untested } = await service(RELAY).run({
      kinds: ['maintenance'],
      pairs: 4,
    })

    expect(verdict).toBe('pass')
    expect(coverage!.filter(({ fired }) => fired > 0).map(({ kind }) => kind)).toEqual([
      'add-broker',
      'drain-broker',
      'new-address',
      'recreate-topic',
      'replace-broker',
      'unclean-election',
    ])
    expect(untested!.join('\n')).toMatch(/rolling-upgrade.*capability "releases"/)
  })

  it('finds a consumer that keeps its addresses, and repeats that run', async () => {
    const { run } = service(PINNED)
    const found = await run({ kinds: ['new-address'] })

    expect(found).toMatchObject({ verdict: 'fail', violation: { kind: 'stalled' } })
    expect(found.violation!.summary).toContain('b1:9092 for broker 1')
    expect((await run({ replay: found.replay!.value })).replay).toEqual(found.replay)
  })

  it.each(['recreate-topic', 'unclean-election'] as const)(
    'finds a consumer that skips the first records after %s',
    async (kind) => {
      const { run } = service(AT_LATEST)
      const found = await run({ kinds: [kind] })

      expect(found).toMatchObject({ verdict: 'fail', violation: { kind: 'lost' } })
      expect((await run({ replay: found.replay!.value })).replay).toEqual(found.replay)
    },
  )

  it('leads a fixed port to the moved brokers', async () => {
    const { run } = service(PINNED.replace(/brokers\.map\(.*port\)/, "['localhost:19092']"))
    const { verdict } = await run({ kinds: ['new-address'] }, { cluster: { port: 19_092 } })

    expect(verdict).toBe('pass')
  })

  it('fails a rack only if a consumer fetches from a follower', async () => {
    const kinds = ['rack-failure'] as const

    expect(await service(IN_RACK).run({ kinds })).toMatchObject({ verdict: 'pass' })
    expect(await service(RELAY).run({ kinds })).toMatchObject({
      verdict: 'inconclusive',
      error: expect.stringContaining('no consumer fetched from a follower'),
    })
  })

  it('adds a broker with SASL, but moves none', async () => {
    const cluster = {
      security: { users: { shop: 'secret' }, mechanisms: ['SCRAM-SHA-256'] },
    } as const
    const report = await service(RELAY, { cluster }).run({ kinds: ['add-broker', 'new-address'] })

    expect(report).toMatchObject({
      verdict: 'pass',
      coverage: [{ kind: 'add-broker', missed: null }],
    })
    expect(report.untested!.join('\n')).toMatch(/new-address.*capability "addresses"/)
  })
})
