// Selectors for a fault's target. `target.ts` parses them.

/** The leader of the partition at the time the fault fires. */
export function leaderOf(name: string, partition: number): string {
  return `leader(${name}-${partition})`
}

/** The n-th follower, ordered by ISR membership and then by ID. */
export function followerOf(name: string, partition: number, index = 0): string {
  return `follower(${name}-${partition},${index})`
}

export function replicaOf(name: string, partition: number, index: number): string {
  return `replica(${name}-${partition},${index})`
}

/** The active controller. */
export const CONTROLLER = 'controller'

/** The n-th node that is a standby controller. */
export function otherController(index: number): string {
  return `other-controller(${index})`
}

/** The coordinator of a consumer group. */
export function coordinatorOf(groupId: string): string {
  return `coordinator(${groupId})`
}
