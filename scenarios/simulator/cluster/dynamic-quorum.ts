// Formats the disks of a plan's initial voters, as `storage format --initial-controllers` does.
import {
  SUPPORTED_KRAFT_VERSIONS,
  VoterSet,
  writeInitialVoters,
  writeMeta,
} from '../../../broker/index.ts'
import { randomUuid, type Uuid } from '../../../src/base/uuid.ts'
import type { SimWorld } from '../../../src/sim/sim-world.ts'
import { controllerEndpoint, nodesOf } from '../plan/cluster-nodes.ts'
import type { NodesPlan } from '../plan/plan.ts'

/** Returns the directory IDs by node ID, or null if the quorum is static. */
export function formatInitialVoters(
  world: SimWorld,
  plan: NodesPlan,
  clusterId: string,
): ReadonlyMap<number, Uuid> | null {
  if (plan.dynamicQuorum === undefined) return null

  const random = world.random('initial voters')
  const voters = nodesOf(plan)
    .filter(({ isController }) => isController)
    .slice(0, plan.dynamicQuorum.initialVoters)
    .map(({ name, nodeId }) => ({
      name,
      id: nodeId,
      directoryId: randomUuid((count) => random.bytes(count)),
      endpoints: [controllerEndpoint(name)],
      kraftVersions: SUPPORTED_KRAFT_VERSIONS,
    }))

  for (const { name, id, directoryId } of voters) {
    const { ports, disk } = world.node(name)
    writeInitialVoters(ports.disk, new VoterSet(voters), 0)
    writeMeta(ports.disk, { clusterId, nodeId: id, directoryId })
    // Makes both files durable.
    disk.restoreBackup(disk.backup())
  }
  return new Map(voters.map(({ id, directoryId }) => [id, directoryId]))
}
