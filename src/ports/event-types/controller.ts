type Broker = { broker: number; epoch: number }
type Leadership = { topic: string; partition: number; leader: number; isr: readonly number[] }

export interface ControllerEvents {
  /** This node became the active controller in quorum epoch `epoch`. */
  'controller.activated': { controller: number; epoch: number }
  /** This node is no longer the active controller. */
  'controller.resigned': { controller: number }
  /** A controller registered (KIP-919). */
  'controller.controller-registered': { controller: number; incarnation: string }
  /** A controller's registration was removed. */
  'controller.controller-unregistered': { controller: number }
  /** A broker registered and received the broker epoch `epoch`. */
  'controller.broker-registered': Broker & { incarnation: string }
  /** The controller rejected a broker's registration. */
  'controller.registration-refused': { broker: number; reason: string | null }
  /** A broker was unfenced and may now lead partitions. */
  'controller.broker-unfenced': Broker
  /** A broker was fenced; `reason` is present if its session timed out. */
  'controller.broker-fenced': Broker & { reason?: string }
  /** A broker began a controlled shutdown. */
  'controller.broker-shutting-down': Broker
  /** A broker is fenced and may now shut down. */
  'controller.broker-left': Broker
  /** A broker was removed from the cluster. */
  'controller.broker-unregistered': { broker: number }
  /** A broker reported failed log directories, by directory ID. */
  'controller.directories-offline': { broker: number; directories: readonly string[] }
  /** A topic was created. */
  'controller.topic-created': { topic: string }
  /** A topic was deleted. */
  'controller.topic-deleted': { topic: string }
  /** The controller chose a partition's leader; `leader` is -1 if it has none. */
  'controller.leader-elected': Leadership & { leaderEpoch: number; isUnclean: boolean }
  /** The controller accepted an ISR change from the partition leader. */
  'controller.isr-changed': Leadership & { previousIsr: readonly number[]; partitionEpoch: number }
  /** The controller rejected an AlterPartition request. */
  'controller.isr-refused': { partition: number; partitionEpoch: number; errorCode: number }
}
