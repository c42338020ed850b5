// The waits that a fault with several steps uses between them.
import { TimeoutError } from '../../src/base/errors.ts'
import type { ReplicaAssignment, ClusterWith, FaultCluster, FaultPartition } from './cluster.ts'
import { wait, type Steps } from './steps.ts'

const POLL_MS = 50
const LIMIT_MS = 60_000

/** `what` completes "waiting for ...". Throws `TimeoutError`. */
export function* until(cluster: FaultCluster, what: string, isMet: () => Steps<boolean>): Steps {
  const endMs = cluster.nowMs() + LIMIT_MS

  while (!(yield* isMet())) {
    if (cluster.nowMs() >= endMs) {
      throw new TimeoutError(`timed out after ${LIMIT_MS / 1000} s waiting for ${what}`)
    }
    yield* wait<void>((resume) => cluster.after(POLL_MS, 'fault.poll', resume))
  }
}

export function awaitHealth(cluster: ClusterWith<'processes'>): Steps {
  return until(cluster, 'all nodes to run and be in sync', () => cluster.processes.isHealthy())
}

/** Waits until the condition holds for each of these partitions. */
function awaitPartitions(
  cluster: ClusterWith<'admin'>,
  wanted: readonly ReplicaAssignment[],
  what: string,
  isMet: (state: FaultPartition, wanted: ReplicaAssignment) => boolean,
): Steps {
  return until(cluster, what, function* () {
    const states = yield* cluster.admin.listPartitions()

    return wanted.every((each) => {
      const state = states.find((it) => it.topic === each.topic && it.partition === each.partition)
      // A topic may be deleted in the meantime.
      return state === undefined || isMet(state, each)
    })
  })
}

/** Moves the replicas, and makes the first of each partition its leader. */
export function* reassign(
  cluster: ClusterWith<'admin'>,
  moves: readonly ReplicaAssignment[],
): Steps {
  if (moves.length === 0) return

  yield* cluster.admin.send({ op: 'reassign', topic: '', moves })
  yield* awaitPartitions(
    cluster,
    moves,
    'the reassignment',
    ({ replicas, isr }, wanted) =>
      replicas.join() === wanted.replicas.join() && isr.length === replicas.length,
  )

  // The election is rejected if no partition needs one.
  const states = yield* cluster.admin.listPartitions()
  if (states.every(({ leader, replicas }) => leader === replicas[0])) return

  yield* cluster.admin.send({ op: 'elect', topic: '' })
  yield* awaitPartitions(
    cluster,
    moves,
    'the preferred leaders',
    ({ leader, replicas }) => leader === replicas[0],
  )
}
