import { lazy } from '../../fixture/internal.ts'
import { newClusterId } from '../../src/real/node-random.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { KafketteNode } from './kafkette-node.ts'
import { ProcessBackend } from './process-backend.ts'
import { layOut, propertiesOf } from './node-layout.ts'

/** Long enough for a node that restarts while a fault has taken down the quorum. */
const START_TIMEOUT_MS = 120_000

/** Starts the plan's cluster as Kafkette processes, with real sockets and disks. */
export async function startKafketteBackend(plan: Plan): Promise<ProcessBackend> {
  const { ProcessBroker } = await lazy.processBroker()
  const directory = temporaryDirectory()
  const layouts = await layOut(plan, directory)
  const clusterId = newClusterId()
  const nodes = layouts.map(
    (layout) =>
      new KafketteNode({
        runner: ProcessBroker,
        layout,
        clusterId,
        properties: propertiesOf(plan, layout, layouts),
        startTimeoutMs: START_TIMEOUT_MS,
        onEvent: (event) => backend.publish(event),
        onDied: (reason) => backend.nodeDied(layout.name, reason),
        onDiskFailure: (node) => backend.onDiskFailure(node),
      }),
  )
  const backend: ProcessBackend = new ProcessBackend({
    mode: 'real',
    plan,
    nodes,
    faultSupport: 'disks',
    release: () => removeDirectory(directory),
  })
  await backend.start()
  return backend
}
