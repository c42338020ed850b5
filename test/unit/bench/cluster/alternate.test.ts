import { expect, it } from 'vitest'
import { alternate, type BenchSession } from '../../../../bench/cluster/session.ts'

it('lets each side run first in turn, and keeps the runs of a pair at one index', async () => {
  const { signal } = new AbortController()
  const session = { options: { runs: 4 }, signal, progress: () => undefined }
  const order: string[] = []

  const runs = await alternate(
    session as unknown as BenchSession,
    [{ name: 'a' }, { name: 'b' }],
    async ({ name }, isLast) => {
      order.push(isLast ? `${name}, the last` : name)
      return { figures: { mbPerSecond: order.length } }
    },
  )

  expect(order).toEqual(['a', 'b', 'b', 'a', 'a', 'b', 'b', 'a, the last'])
  expect(runs.map((own) => own.map(({ figures }) => figures.mbPerSecond))).toEqual([
    [1, 4, 5, 8],
    [2, 3, 6, 7],
  ])
})
