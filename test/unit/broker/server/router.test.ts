import { describe, expect, it } from 'vitest'
import { apiVersionsHandler } from '../../../../broker/api/18-api-versions.ts'
import type { RequestHandler, NodeServices } from '../../../../broker/api/request-context.ts'
import type { RoutedResponse } from '../../../../broker/server/frame-route.ts'
import { BrokerLoggers } from '../../../../broker/telemetry/broker-loggers.ts'
import { Router, servedApis, type AnyHandler } from '../../../../broker/server/router.ts'
import { RequestStats } from '../../../../broker/telemetry/request-stats.ts'
import { WireError } from '../../../../src/base/errors.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import {
  heartbeatApi,
  type HeartbeatRequest,
  type HeartbeatResponse,
} from '../../../../src/wire/messages/12-heartbeat.ts'
import { apiVersionsApi } from '../../../../src/wire/messages/18-api-versions.ts'
import { decodeResponse, encodeRequest } from '../../../../src/wire/request.ts'
import { routesOf } from '../../../support/broker/api-routes.ts'

const ORIGIN = {
  principal: 'User:ANONYMOUS' as const,
  listenerName: 'PLAINTEXT',
  client: { host: 'c', port: 5 },
}

interface Seen {
  readonly version: number
  readonly clientId: string | null
  readonly groupId: string
}

function heartbeats(seen: Seen[], response: unknown = {}): AnyHandler {
  const handler: RequestHandler<HeartbeatRequest, HeartbeatResponse> = {
    api: heartbeatApi,
    minVersion: 1,
    maxVersion: 3,
    listeners: ['broker'],
    handle: ({ apiVersion, clientId }, { groupId }, respond) => {
      seen.push({ version: apiVersion, clientId, groupId })
      respond(response as HeartbeatResponse)
    },
  }
  return handler
}

class RouterWorld {
  readonly seen: Seen[] = []
  readonly events: string[] = []
  readonly outcomes: RoutedResponse[] = []
  readonly router: Router

  constructor(response?: unknown, listener: 'broker' | 'controller' = 'broker') {
    const events = { emit: (kind: string) => void this.events.push(kind) }
    const handlers = [heartbeats(this.seen, response), apiVersionsHandler as AnyHandler]
    this.router = new Router(routesOf(handlers), listener, {
      events,
      brokerLoggers: new BrokerLoggers(),
      requestStats: new RequestStats(),
      quotas: { clients: { isEnabled: false } },
    } as unknown as NodeServices)
  }

  route(chunks: readonly Buffer[]): void {
    const frame = Buffer.concat(chunks).subarray(4)
    this.router.route(frame, ORIGIN, (outcome) => this.outcomes.push(outcome))
  }
}

const heartbeat = (version: number): Buffer[] =>
  encodeRequest(heartbeatApi, version, 9, 'me', { groupId: 'g' })

describe('Router', () => {
  it('gives the request with its version and client to the handler and frames the response', () => {
    const world = new RouterWorld({ errorCode: ErrorCode.REBALANCE_IN_PROGRESS })
    world.route(heartbeat(3))
    expect(world.seen).toEqual([{ version: 3, clientId: 'me', groupId: 'g' }])
    const frame = Buffer.concat(world.outcomes[0] as readonly Buffer[]).subarray(4)
    const { correlationId, body } = decodeResponse(heartbeatApi, 3, frame)
    expect(correlationId).toBe(9)
    expect(body.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS)
    expect(world.events).toEqual(['request.received'])
  })

  it.each([
    [null, 'none'],
    ['close', 'close'],
  ])('forwards a handler result of %s', (response, outcome) => {
    const world = new RouterWorld(response)
    world.route(heartbeat(2))
    expect(world.outcomes).toEqual([outcome])
  })

  it.each([0, 4])('rejects a version that is not served: %i', (version) => {
    const world = new RouterWorld()
    expect(() => world.route(heartbeat(version))).toThrow(WireError)
    expect(() => world.route(heartbeat(version))).toThrow(/this broker supports v1 to v3/)
    expect(world.seen).toEqual([])
  })

  it('rejects an API of another listener', () => {
    const world = new RouterWorld({}, 'controller')
    expect(() => world.route(heartbeat(2))).toThrow(/API key 12 is not supported/)
  })

  it('rejects a body that ends too early', () => {
    const whole = Buffer.concat(heartbeat(2))
    const world = new RouterWorld()
    expect(() => world.route([whole.subarray(0, whole.length - 3)])).toThrow(WireError)
    expect(world.outcomes).toEqual([])
  })

  it('responds to a too-new ApiVersions in version 0 with only its own range (KIP-511)', () => {
    const world = new RouterWorld()
    const request = Buffer.concat(
      encodeRequest(apiVersionsApi, 3, 1, 'me', {
        clientSoftwareName: 'a',
        clientSoftwareVersion: '1',
      }),
    )
    request.writeInt16BE(77, 6)
    world.route([request])
    const frame = Buffer.concat(world.outcomes[0] as readonly Buffer[]).subarray(4)
    const { body } = decodeResponse(apiVersionsApi, 0, frame)
    expect(body.errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION)
    const { minVersion, maxVersion } = apiVersionsHandler
    expect(body.apiKeys).toEqual([{ apiKey: 18, minVersion, maxVersion }])
  })

  it('closes the connection and emits the reason when a response cannot be encoded', () => {
    const world = new RouterWorld({ errorCode: 'not a number' })
    world.route(heartbeat(2))
    expect(world.outcomes).toEqual(['close'])
    expect(world.events).toEqual(['request.received', 'response.failed'])
  })

  it('lists the versions that a listener serves by key', () => {
    const routes = routesOf([apiVersionsHandler, heartbeats([])])
    const { minVersion, maxVersion } = apiVersionsHandler
    const ownRange = { apiKey: 18, minVersion, maxVersion }
    const heartbeatRange = { apiKey: 12, minVersion: 1, maxVersion: 3 }
    expect(servedApis(routes, 'broker')).toEqual([heartbeatRange, ownRange])
    expect(servedApis(routes, 'controller')).toEqual([ownRange])
  })
})
