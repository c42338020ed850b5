import { Acceptor } from '../../../broker/server/acceptor.ts'
import { RequestBudget } from '../../../broker/server/request-budget.ts'
import type {
  RequestHandler,
  ListenerKind,
  NodeServices,
  Respond,
} from '../../../broker/api/request-context.ts'
import { BrokerLoggers } from '../../../broker/telemetry/broker-loggers.ts'
import { Router, type AnyHandler } from '../../../broker/server/router.ts'
import { RequestStats } from '../../../broker/telemetry/request-stats.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { Connection } from '../../../src/ports/network.ts'
import { SimWorld } from '../../../src/sim/sim-world.ts'
import { FrameDecoder } from '../../../src/wire/frame.ts'
import type {
  HeartbeatRequest,
  HeartbeatResponse,
} from '../../../src/wire/messages/12-heartbeat.ts'
import { heartbeatApi } from '../../../src/wire/messages/12-heartbeat.ts'
import { correlationIdOf, encodeRequest } from '../../../src/wire/request.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { unlimitedQuotas } from './unlimited-quotas.ts'
import { routesOf } from './api-routes.ts'

const SERVER_ADDRESS = { host: 'server', port: 9092 }

/** A request that the handler holds until the test responds. */
export interface HeldRequest {
  readonly groupId: string
  readonly respond: Respond<HeartbeatResponse>
}

export interface ServerWorldOptions {
  readonly handlers?: readonly AnyHandler[]
  readonly listener?: ListenerKind
  readonly maxFrameBytes?: number
  readonly maxQueuedBytes?: number
  readonly maxIdleMs?: number
  readonly highWaterBytes?: number
  /** Whether clients wait for `acceptor.serve()`. */
  readonly isHeld?: boolean
  /** Whether to respond immediately instead of holding requests. */
  readonly respondsImmediately?: boolean
}

/** A real acceptor on a simulated network, with one API whose responses the test controls. */
export class ServerWorld {
  readonly world: SimWorld
  readonly held: HeldRequest[] = []
  readonly events: NodeEvent[] = []
  readonly acceptor: Acceptor
  readonly budget: RequestBudget

  constructor(options: ServerWorldOptions = {}) {
    const { highWaterBytes } = options
    this.world = new SimWorld({
      seed: 1,
      ...(highWaterBytes === undefined ? {} : { highWaterBytes }),
    })
    this.world.onEvent((event) => {
      if (event.node === 'server') this.events.push(event)
    })
    const { network, clock, events } = this.world.node('server').ports
    const quotas = unlimitedQuotas(this.world.node('server').ports)
    // These handlers use only the node's events and loggers.
    const services = {
      events,
      brokerLoggers: new BrokerLoggers(),
      requestStats: new RequestStats(),
      quotas,
    } as unknown as NodeServices
    const handlers = options.handlers ?? [this.#handler(options.respondsImmediately ?? false)]
    this.budget = new RequestBudget(clock, options.maxQueuedBytes ?? -1)
    this.acceptor = new Acceptor({
      network,
      clock,
      events,
      kind: 'broker',
      name: 'PLAINTEXT',
      address: SERVER_ADDRESS,
      openRoute: () => new Router(routesOf(handlers), options.listener ?? 'broker', services),
      maxFrameBytes: options.maxFrameBytes ?? 1_000_000,
      budget: this.budget,
      maxIdleMs: options.maxIdleMs ?? 600_000,
      isHeld: options.isHeld ?? false,
      quotas,
    })
    this.acceptor.listen((error) => {
      if (error !== null) throw error
    })
    this.run()
  }

  /** Runs long enough for in-flight data to arrive. */
  run(ms = 100): void {
    this.world.runFor(ms)
  }

  client(): RawSimClient {
    const client = new RawSimClient(this.world)
    this.run()
    return client
  }

  eventsOf(kind: string): readonly NodeEvent[] {
    return this.events.filter((event) => event.kind === kind)
  }

  #handler(respondsImmediately: boolean): RequestHandler<HeartbeatRequest, HeartbeatResponse> {
    return {
      api: heartbeatApi,
      minVersion: 0,
      maxVersion: 4,
      listeners: ['broker'],
      handle: (_, { groupId }, respond) => {
        if (respondsImmediately) respond({})
        else this.held.push({ groupId, respond })
      },
    }
  }
}

/** A client that sends raw bytes and records the frames that it receives. */
export class RawSimClient {
  readonly frames: Buffer[] = []
  closes: (Error | null)[] = []
  readonly connection: Connection
  readonly #cutter = new FrameDecoder(1_000_000_000, (frame) => this.frames.push(frame))

  constructor(world: SimWorld) {
    this.connection = world.node('client').ports.network.connect(SERVER_ADDRESS, {
      onData: (bytes) => this.#cutter.push(bytes),
      onClose: (error) => this.closes.push(error),
    })
  }

  get isClosed(): boolean {
    return this.closes.length > 0
  }

  get responded(): readonly number[] {
    return this.frames.map(correlationIdOf)
  }

  send(...chunks: readonly Uint8Array[]): void {
    this.connection.write(chunks)
  }

  heartbeat(correlationId: number, groupId = `g${correlationId}`): void {
    this.send(...heartbeatFrame(correlationId, { groupId }))
  }
}

export function heartbeatFrame(
  correlationId: number,
  body: Input<HeartbeatRequest> = {},
): Buffer[] {
  return encodeRequest(heartbeatApi, 4, correlationId, 'raw', body)
}
