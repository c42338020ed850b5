import { CONTROLLER_PROBES } from './controller.ts'
import type { EventProbe } from './event-probe.ts'
import { GROUP_PROBES } from './groups.ts'
import { NETWORK_PROBES } from './network.ts'
import { PRODUCING_PROBES } from './producing.ts'
import { QUORUM_PROBES } from './quorum.ts'
import { REPLICATION_PROBES } from './replication.ts'
import { STORAGE_PROBES } from './storage.ts'
import { TRANSACTION_PROBES } from './transactions.ts'
import { VOTER_PROBES } from './voters.ts'

/** All probes. A probe without a profile is counted, but not reported if it is never hit. */
export const PROBES: readonly EventProbe[] = [
  ...REPLICATION_PROBES,
  ...PRODUCING_PROBES,
  ...STORAGE_PROBES,
  ...QUORUM_PROBES,
  ...VOTER_PROBES,
  ...CONTROLLER_PROBES,
  ...GROUP_PROBES,
  ...NETWORK_PROBES,
  ...TRANSACTION_PROBES,
]

export type { EventProbe } from './event-probe.ts'
