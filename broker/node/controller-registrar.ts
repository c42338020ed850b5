import { randomUuid } from '../../src/base/uuid.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { controllerRegistrationApi } from '../../src/wire/messages/70-controller-registration.ts'
import { SECURITY_PROTOCOLS, type ListenerPlan } from '../config/listener-config.ts'
import type { SupportedFeature } from '../metadata/cluster-image.ts'
import { supportedFeatures } from '../release/release-features.ts'
import type { Release } from '../release/release.ts'
import { ControllerChannel } from '../server/controller-channel.ts'
import type { RaftManager } from './raft-manager.ts'

export interface ControllerRegistrarOptions {
  readonly nodeId: number
  readonly release: Release
  readonly plan: ListenerPlan
  /** With the network that reaches the controllers. */
  readonly ports: NodePorts
  readonly quorum: RaftManager
}

const TIMEOUT_MS = 5000
const RETRY_MS = 20

/**
 * Registers a controller's feature ranges (KIP-919), so that the active controller does not finalize
 * a level that a standby lacks. Unlike Kafka's, a controller registers only if that tells the active
 * controller something new: it has an older release and no broker role, or its registration is stale.
 */
export class ControllerRegistrar {
  readonly #options: ControllerRegistrarOptions
  #channel: ControllerChannel | null = null
  #state: 'idle' | 'sending' | 'done' = 'idle'

  constructor(options: ControllerRegistrarOptions) {
    this.#options = options
  }

  /** Call when the image has reached the high watermark. A rejected request is then sent again. */
  onCaughtUp(): void {
    if (this.#state !== 'idle') return

    if (this.#isNeeded()) this.#register()
    else this.#state = 'done'
  }

  close(): void {
    this.#state = 'done'
    this.#channel?.close()
  }

  #isNeeded(): boolean {
    const { nodeId, release, plan, quorum } = this.#options
    if (plan.voters.length === 1) return false

    const registered = quorum.publisher.image.controllers.get(nodeId)
    if (registered === undefined) return !release.isDefault && !plan.roles.isBroker
    return describeRanges(registered.features) !== describeRanges(supportedFeatures(release))
  }

  #register(): void {
    const { nodeId, release, plan, ports, quorum } = this.#options
    this.#state = 'sending'
    this.#channel ??= new ControllerChannel({
      network: ports.network,
      clock: ports.clock.steady,
      clientId: `broker-${nodeId}-to-controller`,
      controllerAddress: () => quorum.leaderAddress(),
      retryBackoffMs: RETRY_MS,
    })

    const voter = plan.voters.find((each) => each.nodeId === nodeId)
    const request = {
      controllerId: nodeId,
      incarnationId: randomUuid((count) => ports.random.bytes(count)),
      features: [...supportedFeatures(release)],
      listeners: plan.controllers.map(({ name, host, port, protocol }) => ({
        name,
        host: voter?.host ?? host,
        port,
        securityProtocol: SECURITY_PROTOCOLS[protocol],
      })),
    }

    this.#channel.send(controllerRegistrationApi, 0, request, TIMEOUT_MS, (error, response) => {
      if (this.#state === 'done') return

      if (error !== null) this.#register()
      else if (response?.errorCode === ErrorCode.NONE) this.close()
      else this.#state = 'idle'
    })
  }
}

function describeRanges(features: readonly SupportedFeature[]): string {
  return features
    .map((each) => `${each.name}:${each.minSupportedVersion}-${each.maxSupportedVersion}`)
    .join()
}
