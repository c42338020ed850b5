/**
 * Probes between two related protocol steps, at which generated plans place faults (`atProbe`). A
 * fault whose probe is never hit does nothing.
 */
export const BOUNDARY_PROBES: readonly string[] = [
  'isr.shrunk',
  'isr.alone',
  'isr.expanded',
  'isr.refused',
  'replica.truncated',
  'replica.caught-up',
  'leader.committed',
  'leader.began',
  'leader.began-with-uncommitted',
  'fetch.follower-diverging',
  'produce.leader-lost-while-waiting',
  'produce.too-few-before-append',
  'log.rolled',
  'log.truncated',
  'node.crashed',
  'node.restarted',
  'quorum.elected',
  'quorum.voted',
  'quorum.stood',
  'quorum.resigned',
  'quorum.truncated',
  'quorum.committed',
  'controller.activated',
  'controller.elected',
  'controller.isr-changed',
  'controller.topic-created',
  'broker.registered',
  'broker.fenced-for-silence',
  'broker.unfenced',
  'broker.shutting-down',
  'group.rebalance-started',
  'group.rebalanced',
  'coordinator.loaded',
  'coordinator.unloaded',
]

/** Probes between a transaction coordinator's decision and its effects. */
export const TRANSACTION_BOUNDARY_PROBES: readonly string[] = [
  'transaction.began',
  'transaction.commit-decided',
  'transaction.abort-decided',
  'transaction.markers-started',
  'transaction.committed',
  'transaction.aborted',
  'transaction.timed-out',
  'transaction.session-began',
]

/** Probes for clusters that take metadata snapshots. */
export const SNAPSHOT_BOUNDARY_PROBES: readonly string[] = [
  'quorum.snapshot-taken',
  'quorum.snapshot-fetching',
  'quorum.snapshot-installed',
]
