import { describe, expect, it } from 'vitest'
import { BrokerLifecycle } from '../../../../broker/server/broker-lifecycle.ts'
import { ControllerChannel } from '../../../../broker/server/controller-channel.ts'
import type { NodeEvent } from '../../../../src/ports/events.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { brokerRegistrationApi } from '../../../../src/wire/messages/62-broker-registration.ts'
import { brokerHeartbeatApi } from '../../../../src/wire/messages/63-broker-heartbeat.ts'
import { ScriptedBroker } from '../../../support/client/scripted-broker.ts'

const ADDRESS = { host: 'controller', port: 9093 }
const INTERVAL_MS = 2000

class LifecycleWorld {
  readonly world = new SimWorld({ seed: 5 })
  readonly controller = new ScriptedBroker(this.world.node('controller').ports, ADDRESS)
  readonly calls: string[] = []
  readonly events: NodeEvent[] = []
  epoch = 40
  isFenced = false
  isOutdated = false
  metadataOffset = 12
  readonly lifecycle: BrokerLifecycle

  constructor(resumedEpoch: number | null = null) {
    this.world.onEvent((event) => this.events.push(event))
    this.controller.listen()
    this.controller.on(brokerRegistrationApi, (_, reply) => reply({ brokerEpoch: this.epoch }))
    this.controller.on(brokerHeartbeatApi, ({ body }, reply) => {
      reply({ isCaughtUp: true, isFenced: body.wantFence || this.isFenced })
    })
    const { network, clock, events } = this.world.node('broker').ports
    const channel = new ControllerChannel({
      network,
      clock,
      clientId: 'b',
      controllerAddress: () => ADDRESS,
      retryBackoffMs: 20,
    })
    this.lifecycle = new BrokerLifecycle({
      isRegistrationOutdated: () => this.isOutdated,
      brokerId: 7,
      resumedEpoch,
      incarnationId: 'IncarnationAAAAAAAAAAA',
      channel,
      clock,
      events,
      registration: { clusterId: 'c', rack: 'r', listeners: [], features: [], logDirs: [] },
      cordonedDirectories: () => [],
      heartbeatIntervalMs: INTERVAL_MS,
      sessionTimeoutMs: 9000,
      metadataOffset: () => this.metadataOffset,
      onRegistered: (epoch) => this.calls.push(`registered ${epoch}`),
      onUnfenced: () => this.calls.push('unfenced'),
      onShutdownAllowed: () => this.calls.push('may stop'),
      directoryTimeoutMs: 5000,
      onFatal: (error) => this.calls.push(error.message),
    })
  }

  heartbeats() {
    return this.controller.requests(brokerHeartbeatApi).map(({ body }) => body)
  }

  run(ms: number): void {
    this.world.runFor(ms)
  }

  started(): this {
    this.run(10)
    this.lifecycle.start()
    this.run(100)
    return this
  }
}

describe('BrokerLifecycle', () => {
  it('registers, and stays fenced until it is ready', () => {
    const world = new LifecycleWorld().started()
    const [registration] = world.controller.requests(brokerRegistrationApi)
    expect(registration!.body).toMatchObject({
      brokerId: 7,
      clusterId: 'c',
      rack: 'r',
      incarnationId: 'IncarnationAAAAAAAAAAA',
    })
    expect(world.calls).toEqual(['registered 40'])
    expect(world.lifecycle.brokerEpoch).toBe(40)
    expect(world.heartbeats()[0]).toMatchObject({
      brokerId: 7,
      brokerEpoch: 40,
      currentMetadataOffset: 12,
      wantFence: true,
      wantShutDown: false,
    })
    expect(world.lifecycle.isUnfenced).toBe(false)
  })

  it('registers again if its registration is outdated, and goes on with heartbeats', () => {
    const world = new LifecycleWorld().started()

    world.isOutdated = true
    world.run(INTERVAL_MS)
    world.isOutdated = false
    const before = world.heartbeats().length
    world.run(3 * INTERVAL_MS)

    expect(world.calls).toEqual(['registered 40', 'registered 40'])
    expect(world.heartbeats().length).toBeGreaterThan(before + 1)
  })

  it('keeps the session of a copied broker while it opens its logs', () => {
    const world = new LifecycleWorld(33).started()
    world.run(INTERVAL_MS)
    expect(world.heartbeats()).toMatchObject([{ brokerEpoch: 33, wantFence: false }])
    expect(world.calls).toEqual(['registered 33'])
    world.lifecycle.ready()
    world.run(50)
    expect(world.calls).toEqual(['registered 33', 'unfenced'])
  })

  it('requests unfencing as soon as it is ready, and reports that once', () => {
    const world = new LifecycleWorld().started()
    world.lifecycle.ready()
    world.run(50)
    expect(world.heartbeats().at(-1)).toMatchObject({ wantFence: false })
    expect(world.calls).toEqual(['registered 40', 'unfenced'])
    world.run(10_000)
    expect(world.calls).toEqual(['registered 40', 'unfenced'])
    expect(world.lifecycle.isUnfenced).toBe(true)
  })

  it('sends heartbeats quickly while fenced, then at the normal interval', () => {
    const world = new LifecycleWorld()
    world.isFenced = true
    world.started()
    world.lifecycle.ready()
    world.run(200)
    expect(world.heartbeats().length).toBeGreaterThan(5)
    world.isFenced = false
    world.run(100)
    const before = world.heartbeats().length
    world.run(INTERVAL_MS * 5)
    expect(world.heartbeats().length - before).toBe(5)
  })

  it('reports its metadata offset in each heartbeat', () => {
    const world = new LifecycleWorld().started()
    world.metadataOffset = 99
    world.run(INTERVAL_MS + 100)
    expect(world.heartbeats().at(-1)).toMatchObject({ currentMetadataOffset: 99 })
  })

  it('registers again after a rejection, and reports it', () => {
    const world = new LifecycleWorld()
    const rejection = ErrorCode.DUPLICATE_BROKER_REGISTRATION
    world.controller.next(brokerRegistrationApi, (_, reply) => reply({ errorCode: rejection }))
    world.started()
    expect(world.calls).toEqual(['registered 40'])
    const rejected = world.events.filter(({ kind }) => kind === 'broker.refused')
    expect(rejected.map(({ fields }) => fields)).toEqual([
      { request: 'registration', error: 'DUPLICATE_BROKER_REGISTRATION' },
    ])
  })

  it.each([ErrorCode.STALE_BROKER_EPOCH, ErrorCode.BROKER_ID_NOT_REGISTERED])(
    'registers again when the controller does not know its epoch any more (error %i)',
    (errorCode) => {
      const world = new LifecycleWorld().started()
      world.lifecycle.ready()
      world.run(50)
      world.epoch = 77
      world.controller.next(brokerHeartbeatApi, (_, reply) => reply({ errorCode }))
      world.run(INTERVAL_MS + 200)
      expect(world.lifecycle.brokerEpoch).toBe(77)
      expect(world.calls).toEqual(['registered 40', 'unfenced', 'registered 77', 'unfenced'])
      expect(world.heartbeats().at(-1)).toMatchObject({ brokerEpoch: 77, wantFence: false })
    },
  )

  it('detects that it was fenced, and recovers', () => {
    const world = new LifecycleWorld().started()
    world.lifecycle.ready()
    world.run(50)
    world.isFenced = true
    world.run(INTERVAL_MS + 50)
    expect(world.lifecycle.isUnfenced).toBe(false)
    world.isFenced = false
    world.run(100)
    expect(world.lifecycle.isUnfenced).toBe(true)
  })

  it('keeps sending heartbeats after other errors and lost connections', () => {
    const world = new LifecycleWorld().started()
    world.lifecycle.ready()
    world.run(50)
    world.controller.next(
      brokerHeartbeatApi,
      (_, reply) => reply({ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR }),
      (_, reply) => reply.drop(),
    )
    const before = world.heartbeats().length
    world.run(INTERVAL_MS * 4)
    expect(world.heartbeats().length - before).toBeGreaterThanOrEqual(4)
    expect(world.lifecycle.isUnfenced).toBe(true)
  })

  it('requests a controlled shutdown until the controller allows it, then stops sending heartbeats', () => {
    const world = new LifecycleWorld().started()
    world.lifecycle.ready()
    world.run(50)
    world.lifecycle.beginControlledShutdown()
    world.run(100)
    expect(world.heartbeats().at(-1)).toMatchObject({ wantShutDown: true })
    expect(world.calls).not.toContain('may stop')
    world.controller.on(brokerHeartbeatApi, (_, reply) => reply({ shouldShutDown: true }))
    world.run(100)
    expect(world.calls.filter((call) => call === 'may stop')).toHaveLength(1)
    const before = world.heartbeats().length
    world.run(INTERVAL_MS * 3)
    expect(world.heartbeats().length).toBe(before)
  })

  it('does nothing more once stopped, whatever is in flight', () => {
    const world = new LifecycleWorld()
    world.run(10)
    world.lifecycle.start()
    world.lifecycle.stop()
    world.run(INTERVAL_MS * 3)
    world.lifecycle.ready()
    world.lifecycle.beginControlledShutdown()
    world.run(INTERVAL_MS * 3)
    expect([world.calls, world.heartbeats()]).toEqual([[], []])
  })
})

describe('a log directory that fails', () => {
  it('is reported in an immediate heartbeat and in all later ones', () => {
    const world = new LifecycleWorld()
    world.lifecycle.start()
    world.lifecycle.ready()
    world.run(100)
    const before = world.heartbeats().length
    world.lifecycle.directoryFailed('DirectoryAAAAAAAAAAAAA')
    world.run(100)
    expect(world.heartbeats().slice(before)).toMatchObject([
      { offlineLogDirs: ['DirectoryAAAAAAAAAAAAA'] },
    ])
    world.run(INTERVAL_MS)
    expect(world.heartbeats().at(-1)?.offlineLogDirs).toEqual(['DirectoryAAAAAAAAAAAAA'])
    world.run(10_000)
    expect(world.calls).not.toContainEqual(expect.stringContaining('Timed out reporting'))
  })

  it('stops a broker that cannot report it in time', () => {
    const world = new LifecycleWorld()
    world.lifecycle.start()
    world.lifecycle.ready()
    world.run(100)
    world.controller.on(brokerHeartbeatApi, (_, reply) => {
      reply({ errorCode: ErrorCode.NOT_CONTROLLER })
    })
    world.lifecycle.directoryFailed('DirectoryAAAAAAAAAAAAA')
    world.run(4900)
    expect(world.calls.at(-1)).toBe('unfenced')
    world.run(200)
    expect(world.calls.at(-1)).toContain('Timed out reporting offline log directory Dir')
  })
})
