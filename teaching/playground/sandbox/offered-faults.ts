// The faults of the reference that a viewer can inject by name.
import {
  FAULT_KINDS,
  faultName,
  FAULTS,
  findMissingCapability,
  type ClusterFaultKind,
} from '../../../failures/faults/index.ts'
import { SIMULATED_CAPABILITIES } from '../../../scenarios/simulator/cluster/sim-fault-cluster.ts'
import type { OfferedFault } from '../../model/sandbox.ts'

/** The sandbox takes no backups, its clients know every broker's address, and it limits its size. */
const CAPABILITIES = SIMULATED_CAPABILITIES.filter(
  (each) => each !== 'backups' && each !== 'addresses' && each !== 'scaling',
)

/** An action has no parameters. */
export const OFFERED_KINDS: readonly ClusterFaultKind[] = FAULT_KINDS.filter(
  (kind) =>
    findMissingCapability(kind, CAPABILITIES) === undefined &&
    Object.values(FAULTS[kind].params ?? {}).every(({ type }) => type === 'optional'),
)

export const OFFERED_FAULTS: readonly OfferedFault[] = OFFERED_KINDS.map((kind) => {
  const { effect, targets } = FAULTS[kind]
  return { name: faultName(kind), effect, targets: targets === 'one-node' ? 'node' : targets }
})
