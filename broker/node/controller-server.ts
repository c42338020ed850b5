import type { Config } from '../../src/base/config-def.ts'
import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import { readBootstrapCredentials, readBootstrapFeatures } from '../storage/bootstrap-checkpoint.ts'
import type { BrokerConfigSources } from '../config/config.ts'
import { configRules } from '../config/config-rules.ts'
import { Controller } from '../controller/controller.ts'
import { initialFeatures } from '../metadata/features.ts'
import type { RaftManager } from './raft-manager.ts'
import { defaultFeatures } from '../release/release-features.ts'
import { policyOf } from '../config/policy/policy-setting.ts'

export interface ControllerServerOptions {
  readonly nodeId: number
  readonly clusterId: string
  readonly config: Config
  readonly brokerConfigs: BrokerConfigSources
  readonly ports: NodePorts
  readonly quorum: () => RaftManager
  readonly hasExited?: (broker: number) => boolean
  readonly initialLeaderEpoch?: (topic: string) => number
}

/** The controller role. The controller is active while this node leads the quorum. */
export class ControllerServer {
  readonly controller: Controller
  readonly #options: ControllerServerOptions
  #epoch: LeaderEpoch = -1

  constructor(options: ControllerServerOptions) {
    const { nodeId, clusterId, config, ports } = options
    this.#options = options
    this.controller = new Controller({
      nodeId,
      clusterId,
      config,
      configRules: configRules(config, options.brokerConfigs),
      policy: policyOf(config),
      hasExited: options.hasExited,
      initialLeaderEpoch: options.initialLeaderEpoch,
      clock: ports.clock,
      random: ports.random.fork('controller'),
      events: ports.events,
      quorum: options.quorum().raft,
      append: (epoch, records) => options.quorum().raft.append(epoch, records),
      features: initialFeatures(readBootstrapFeatures(ports.disk) ?? defaultFeatures(config)),
      credentials: readBootstrapCredentials(ports.disk),
    })
  }

  get isActive(): boolean {
    return this.controller.isActive
  }

  /** The last epoch in which this controller was active, or -1. */
  get epoch(): LeaderEpoch {
    return this.#epoch
  }

  activate(epoch: LeaderEpoch): void {
    this.#epoch = epoch
    this.controller.activate(epoch, this.#options.quorum().publisher.image.clone())
  }

  resign(): void {
    this.controller.resign()
  }

  onPublished(lastOffset: Offset): void {
    this.controller.onCommitted(lastOffset)
  }
}
