// The actions that affect brokers. They apply the definitions that every runner shares.
import {
  applyFault,
  isApplied,
  launch,
  type Effect,
  type FaultRequest,
  type Steps,
} from '../../../../failures/faults/index.ts'
import { present } from '../../../../src/base/assert.ts'
import { DOWN_MS, UNREPLICATED_MS, WORK_MS, type Firing, type Injection } from './fault-actions.ts'

/** Is filled in without a promise, whose turn would change the order of events in a trace. */
interface Applied {
  effect: Effect | null
  isOver: boolean
}

export function loseBroker(firing: Firing): Injection {
  return onBroker(firing, 'stopped replicating, and was then killed', async (broker) => {
    const heal = isolate(firing, broker)
    await firing.clock.sleep(UNREPLICATED_MS)

    const killed = killBroker(firing, broker)
    await firing.clock.sleep(DOWN_MS)

    heal()
    startBroker(firing, broker, killed)
  })
}

export function restartBroker(firing: Firing): Injection {
  return onBroker(firing, 'began to shut down', async (broker) => {
    const stopped = apply(firing, broker, { kind: 'shutdown' })
    await firing.clock.until(Infinity, () => stopped.isOver, WORK_MS)

    firing.kafka.fence(broker)
    await firing.clock.sleep(DOWN_MS)
    startBroker(firing, broker, stopped)
  })
}

/** Clients still reach the broker, which does not know that it has been replaced as a leader. */
export function isolateBroker(firing: Firing): Injection {
  return onBroker(firing, 'was cut off from the cluster', async (broker) => {
    const heal = isolate(firing, broker)
    firing.kafka.fence(broker)
    await firing.clock.sleep(DOWN_MS)

    firing.log(`Broker ${broker} reaches the cluster again`, true)
    heal()
  })
}

export function loseFollowers(firing: Firing): Injection {
  const injection = onBroker(firing, 'lost all of its followers', async (leader) => {
    const followers = firing.kafka.cluster.nodes
      .filter(({ isBroker, nodeId }) => isBroker && nodeId !== leader)
      .map(({ nodeId }) => ({ nodeId, killed: killBroker(firing, nodeId) }))

    await firing.clock.sleep(DOWN_MS)
    for (const { nodeId, killed } of followers) startBroker(firing, nodeId, killed)
  })

  return { ...injection, fate: { kind: 'delay', delayMs: UNREPLICATED_MS } }
}

function onBroker(
  { clock, kafka, point, text }: Firing,
  event: string,
  act: (broker: number) => Promise<void>,
): Injection {
  const broker = present(point.broker, 'the broker')

  return {
    description: `When ${text}, broker ${broker} ${event}`,
    run: async () => {
      await clock.sleep(0)
      await act(broker)
      await kafka.awaitHealth()
    },
  }
}

function apply({ kafka }: Firing, broker: number, fault: Omit<FaultRequest, 'target'>): Applied {
  const target = kafka.cluster.machineOf(broker).name
  const applied: Applied = { effect: null, isOver: false }

  function* run(): Steps {
    const outcome = yield* applyFault(kafka.faults, { ...fault, target }, [target])
    applied.effect = isApplied(outcome) ? outcome : null
    applied.isOver = true
  }

  launch(run())
  return applied
}

/** Blocks the traffic between a broker and the other nodes. The result restores it. */
function isolate(firing: Firing, broker: number): () => void {
  const { effect } = apply(firing, broker, { kind: 'cut', params: { peers: 'nodes' } })

  return () => {
    // The trace hashes of released `Rerun` lines have the links heal in the network's own order.
    firing.kafka.cluster.world.network.healAll()
    launch(effect?.undo?.())
  }
}

function killBroker(firing: Firing, broker: number): Applied {
  firing.log(`Broker ${broker} is killed`)
  const killed = apply(firing, broker, { kind: 'crash' })

  firing.kafka.fence(broker)
  return killed
}

function startBroker({ log }: Firing, broker: number, { effect }: Applied): void {
  log(`Broker ${broker} restarts`, true)
  launch(effect?.undo?.())
}
