import { expect, it } from 'vitest'
import { planRoutes } from '../../../../bench/cluster/routes.ts'

const LEADERS = [
  { host: 'a', port: 1, partitions: [0, 2, 3, 5] },
  { host: 'b', port: 1, partitions: [1, 4] },
]

it.each([
  [1, 'a:0,2,3,5 b:1,4'],
  [3, 'a:0,3 a:2,5 b:1,4'],
  [6, 'a:0 a:2 a:3 a:5 b:1 b:4'],
  [9, 'a:0 a:2 a:3 a:5 a:0 a:2 b:1 b:4 b:1'],
])('routes %i connections to the leaders of their partitions', (connections, expected) => {
  const routes = planRoutes(LEADERS, connections)
  expect(routes.map(({ host, partitions }) => `${host}:${partitions.join()}`).join(' ')).toBe(
    expected,
  )
})
