import { newClusterId } from '../../fixture/node/cluster-file.ts'
import { removeDirectory, temporaryDirectory } from '../../fixture/node/data-directory.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { KafketteNode } from './kafkette-node.ts'
import { ProcessStage } from './process-stage.ts'
import { layOut, propertiesOf } from './stage-layout.ts'

/** Long enough for a node that restarts while a fault has taken down the quorum. */
const START_TIMEOUT_MS = 120_000

/** Starts the plan's cluster as Kafkette processes, with real sockets and disks. */
export async function startRealStage(plan: Plan): Promise<ProcessStage> {
  const directory = temporaryDirectory()
  const layouts = await layOut(plan, directory)
  const clusterId = newClusterId()
  const nodes = layouts.map(
    (layout) =>
      new KafketteNode({
        layout,
        clusterId,
        properties: propertiesOf(plan, layout, layouts),
        startTimeoutMs: START_TIMEOUT_MS,
        onEvent: (event) => stage.publish(event),
        onDied: (reason) => stage.nodeDied(layout.name, reason),
        onGaveUp: (node) => stage.nodeGaveUp(node),
      }),
  )
  const stage: ProcessStage = new ProcessStage({
    mode: 'real',
    plan,
    nodes,
    reach: 'disks',
    release: () => removeDirectory(directory),
  })
  await stage.start()
  return stage
}
