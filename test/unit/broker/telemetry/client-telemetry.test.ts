import { describe, expect, it, vi } from 'vitest'
import { parseBrokerConfig } from '../../../../broker/config/config.ts'
import { MetadataImage } from '../../../../broker/metadata/image.ts'
import { ClientTelemetry } from '../../../../broker/telemetry/client-telemetry.ts'
import { ZERO_UUID } from '../../../../src/base/uuid.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { metadataRecord } from '../../../../src/wire/metadata-record.ts'

const CLIENT = { clientId: 'app-1', host: '10.0.0.1', port: 4000 }
const INTERVAL_MS = 300_000
const ID = 'BBBBBBBBBBBBBBBBBBBBBA'

class Bench {
  readonly kinds: string[] = []
  readonly telemetry: ClientTelemetry
  nowMs = 0
  readonly #image = new MetadataImage()

  constructor() {
    const world = new SimWorld({ seed: 1 })
    world.onEvent(({ kind }) => this.kinds.push(kind))
    const { clock, random, events } = world.node('a').ports
    vi.spyOn(clock, 'monoMs').mockImplementation(() => this.nowMs)
    this.telemetry = new ClientTelemetry({
      config: parseBrokerConfig({
        'node.id': '1',
        'process.roles': 'broker',
        'controller.listener.names': 'CONTROLLER',
        'telemetry.max.bytes': '100',
      }),
      configs: () => this.#image.configs,
      clock,
      random,
      events,
    })
  }

  subscribe(resourceName: string, configs: Readonly<Record<string, string>>): void {
    for (const [name, value] of Object.entries(configs)) {
      const data = { resourceType: 16, resourceName, name, value }
      this.#image.apply(metadataRecord('ConfigRecord', data))
    }
  }

  /** Advances time by one push interval, then requests the subscriptions. */
  get(id = ID) {
    this.nowMs += INTERVAL_MS
    return this.telemetry.subscribe(id, CLIENT)!
  }

  push(given: Partial<Parameters<ClientTelemetry['push']>[0]> = {}) {
    const push = {
      clientInstanceId: ID,
      subscriptionId: given.subscriptionId ?? this.get().subscriptionId,
      isTerminating: false,
      compressionType: 0,
      metrics: Buffer.alloc(10),
      ...given,
    }
    return this.telemetry.push(push, CLIENT)
  }
}

describe('a subscription', () => {
  it('requests no metrics, every five minutes, when none is configured', () => {
    expect(new Bench().get()).toMatchObject({ pushIntervalMs: 300_000, metrics: [] })
  })

  it('assigns an instance ID to a client without one', () => {
    const bench = new Bench()
    const first = bench.get(ZERO_UUID).clientInstanceId
    expect(first).not.toBe(ZERO_UUID)
    expect(bench.get(ZERO_UUID).clientInstanceId).not.toBe(first)
    expect(bench.get().clientInstanceId).toBe(ID)
  })

  it('merges all subscriptions that match the client, with the shortest interval', () => {
    const bench = new Bench()
    bench.subscribe('a', { metrics: 'x,y', 'interval.ms': '5000' })
    bench.subscribe('b', { metrics: 'z', 'interval.ms': '1000', match: 'client_id=app.*' })
    bench.subscribe('c', { metrics: 'no', 'interval.ms': '1', match: 'client_id=app' })
    const both = 'client_source_address=10\\..*,client_source_port=5000'
    bench.subscribe('d', { metrics: 'no', match: both })
    expect(bench.get()).toMatchObject({ pushIntervalMs: 1000, metrics: ['x', 'y', 'z'] })
    bench.subscribe('e', { metrics: '*' })
    expect(bench.get().metrics).toEqual(['*'])
  })

  it('has another id when it changes, and another for each client', () => {
    const bench = new Bench()
    const before = bench.get().subscriptionId
    expect(bench.get().subscriptionId).toBe(before)
    expect(bench.get('CCCCCCCCCCCCCCCCCCCCCA').subscriptionId).not.toBe(before)
    bench.subscribe('a', { metrics: 'x' })
    expect(bench.get().subscriptionId).not.toBe(before)
  })
})

describe('a push', () => {
  it('is reported as an event', () => {
    const bench = new Bench()
    expect(bench.push()).toBe(ErrorCode.NONE)
    expect(bench.kinds).toEqual(['telemetry.received'])
  })

  it.each([
    ['without an id', { clientInstanceId: ZERO_UUID }, ErrorCode.INVALID_REQUEST],
    ['for an older subscription', { subscriptionId: 5 }, ErrorCode.UNKNOWN_SUBSCRIPTION_ID],
    ['in an unknown codec', { compressionType: 9 }, ErrorCode.UNSUPPORTED_COMPRESSION_TYPE],
    ['that is too large', { metrics: Buffer.alloc(101) }, ErrorCode.TELEMETRY_TOO_LARGE],
  ])('%s is rejected', (_, given, errorCode) => {
    const bench = new Bench()
    expect(bench.push(given)).toBe(errorCode)
    expect(bench.kinds).toEqual([])
  })

  it('is the last one if the client is terminating', () => {
    const bench = new Bench()
    expect(bench.push({ isTerminating: true })).toBe(ErrorCode.NONE)
    expect(bench.push()).toBe(ErrorCode.INVALID_REQUEST)
  })
})

describe('a client that sends requests too often', () => {
  it('is throttled until its interval is over, but not with its last push', () => {
    const bench = new Bench()
    const { subscriptionId } = bench.get()
    expect(bench.push({ subscriptionId })).toBe(ErrorCode.NONE)
    bench.nowMs += INTERVAL_MS - 1
    expect(bench.telemetry.subscribe(ID, CLIENT)).toBeNull()
    expect(bench.push({ subscriptionId })).toBe(ErrorCode.THROTTLING_QUOTA_EXCEEDED)
    bench.nowMs += 1
    expect(bench.push({ subscriptionId })).toBe(ErrorCode.NONE)
    expect(bench.push({ subscriptionId, isTerminating: true })).toBe(ErrorCode.NONE)
  })

  it('gets a subscription that has changed immediately, and once', () => {
    const bench = new Bench()
    const { subscriptionId } = bench.get()
    bench.subscribe('a', { metrics: 'x' })
    expect(bench.push({ subscriptionId })).toBe(ErrorCode.UNKNOWN_SUBSCRIPTION_ID)
    expect(bench.telemetry.subscribe(ID, CLIENT)).toMatchObject({ metrics: ['x'] })
    expect(bench.telemetry.subscribe(ID, CLIENT)).toBeNull()
  })
})
