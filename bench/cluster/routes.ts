import type { LoadRoute } from '../load/job.ts'

/**
 * Spreads `connections` over the leaders in proportion to their partitions, and the partitions over
 * those connections. Every leader gets at least one. Surplus connections share partitions.
 */
export function planRoutes(
  leaders: readonly LoadRoute[],
  connections: number,
): readonly LoadRoute[] {
  const shares = leaders.map((leader) => ({ leader, count: 1 }))
  const loadOf = ({ leader, count }: (typeof shares)[number]): number =>
    leader.partitions.length / count
  for (let left = connections - leaders.length; left > 0; left -= 1) {
    shares.reduce((busiest, share) =>
      loadOf(share) > loadOf(busiest) ? share : busiest,
    ).count += 1
  }
  return shares.flatMap(({ leader, count }) => {
    const groups = Math.min(count, leader.partitions.length)
    return Array.from({ length: count }, (_, connection) => ({
      ...leader,
      partitions: leader.partitions.filter((_, index) => index % groups === connection % groups),
    }))
  })
}
