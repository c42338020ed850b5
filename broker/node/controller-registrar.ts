import { present } from '../../src/base/assert.ts'
import { randomUuid } from '../../src/base/uuid.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { controllerRegistrationApi } from '../../src/wire/messages/70-controller-registration.ts'
import { SECURITY_PROTOCOLS, type ListenerPlan } from '../config/listener-config.ts'
import { findEndpoint } from '../controller/quorum/voter-set.ts'
import { hasMetadataLevel, MetadataLevel } from '../metadata/metadata-level.ts'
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
 * a level that a standby lacks. A static quorum of the default release starts without that exchange.
 * A controller registers if it has an older release and no broker role, if the quorum is dynamic, or
 * if another one has registered, as Kafka's always do and expect of the others.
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
    if (this.#state === 'idle' && this.#isNeeded()) this.#register()
  }

  close(): void {
    this.#state = 'done'
    this.#channel?.close()
  }

  #isNeeded(): boolean {
    const { release, plan, quorum } = this.#options
    const { image } = quorum.publisher
    if (!hasMetadataLevel(image, MetadataLevel.CONTROLLER_REGISTRATION)) return false
    if (quorum.raft.kraftVersion > 0 || image.controllers.size > 0) return true

    return plan.voters.length > 1 && !release.isDefault && !plan.roles.isBroker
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

    const { endpoints } = quorum.raft.membership.ownVoter
    const request = {
      controllerId: nodeId,
      incarnationId: randomUuid((count) => ports.random.bytes(count)),
      features: [...supportedFeatures(release)],
      listeners: plan.controllers.map(({ name, protocol }) => ({
        ...present(findEndpoint(endpoints, name), `the endpoint of ${name}`),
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
