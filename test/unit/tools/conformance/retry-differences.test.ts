// A race in Apache Kafka is reported without failing the run. A bug or race in Kafkette fails it.
import { describe, expect, it } from 'vitest'
import { judge } from '../../../../tools/conformance/retry-differences.ts'

/** Judges a case whose attempts return these codes, and counts the unused attempts. */
async function judged(...codes: readonly (readonly [kafka: number, ours: number])[]) {
  const plays = codes.map(([kafka, ours], caseNumber) => {
    const group = `g-${caseNumber}`
    return { caseNumber, kafka: { group, code: kafka }, ours: { group, code: ours } }
  })
  const replay = () => Promise.resolve(plays.shift() ?? null)
  const { differences, unsteady } = await judge(
    plays.shift()!,
    replay,
    ({ kafka }) => kafka === TOLERATED,
  )
  return { differences, unsteady, left: plays.length }
}

const TOLERATED = 9
const FIRST = [{ path: 'code', kafka: 1, ours: 0 }]

describe('a case', () => {
  it('is played once when it is equal or tolerated', async () => {
    expect(await judged([0, 0], [1, 0])).toEqual({ differences: [], unsteady: [], left: 1 })
    expect(await judged([TOLERATED, 0], [0, 0])).toMatchObject({ differences: [{}], left: 1 })
  })

  it('is equal when Apache Kafka comes to say what ours said all along', async () => {
    expect(await judged([1, 0], [1, 0], [0, 0])).toMatchObject({ differences: [], unsteady: FIRST })
  })

  it('differs when Apache Kafka insists', async () => {
    const judgement = await judged([1, 0], [1, 0], [2, 0], [0, 0])
    expect(judgement).toEqual({ differences: FIRST, unsteady: [], left: 1 })
  })

  it('differs when it is ours that changes its answer', async () => {
    expect(await judged([1, 0], [1, 1], [0, 0])).toMatchObject({ differences: FIRST, unsteady: [] })
  })
})
