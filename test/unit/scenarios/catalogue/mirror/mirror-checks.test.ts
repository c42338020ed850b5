// Every check can fail. test/catalogue/programs.test.ts runs the scenarios and their controls.
import { describe, expect, it } from 'vitest'
import type { EvidenceChecks } from '../../../../../scenarios/catalogue/lib/program-checks.ts'
import {
  ACTIVE_ACTIVE_CHECKS,
  CHECKS,
  FAILOVER_CHECKS,
  failoverFigures,
  WORKER_LOSS_CHECKS,
  workerLossFigures,
  type ActiveSite,
  type FailoverEvidence,
  type InterruptedFlow,
} from '../../../../../scenarios/catalogue/mirror/mirror-checks.ts'

/** Each letter is the value of a record. */
const log = (letters: string, firstOffset = 0, partition = 0) =>
  letters.split('').map((value, index) => ({ partition, offset: firstOffset + index, value }))
const remote = (originals: string, copies: string) => ({
  name: 'copy',
  originals: log(originals, 10),
  copies: log(copies),
})

function failures<Evidence>(checks: EvidenceChecks<Evidence>, evidence: Evidence) {
  return Object.entries(checks).flatMap(([name, check]) => {
    try {
      check(evidence)
      return []
    } catch {
      return name
    }
  })
}

describe('failover', () => {
  const evidence: FailoverEvidence = {
    remote: remote('abcdefg', 'abcde'),
    lag: 2,
    checkpoints: [{ partition: 0, upstreamOffset: 12 }],
    processedOnPrimary: ['a', 'b', 'c'],
    processedOnBackup: ['c', 'd', 'e'],
  }

  it('counts the lost and the reprocessed orders', () => {
    expect(failures(FAILOVER_CHECKS, evidence)).toEqual([])
    expect(failoverFigures(evidence)).toMatchObject({
      'not yet mirrored': 2,
      reprocessed: 1,
      'never processed': 2,
    })
  })

  it('does not count an unmirrored order as unprocessed if the primary processed it', () => {
    const figures = failoverFigures({ ...evidence, processedOnPrimary: 'abcdef'.split('') })
    expect(figures).toMatchObject({ 'not yet mirrored': 2, reprocessed: 3, 'never processed': 1 })
  })

  it.each<[string, Partial<FailoverEvidence>]>([
    [CHECKS.failoverHasStakes, { remote: remote('abcde', 'abcde'), lag: 0 }],
    [CHECKS.failoverHasStakes, { processedOnPrimary: 'abcde'.split('') }],
    [CHECKS.prefix, { remote: remote('abcdefg', 'abde'), lag: 3 }],
    [CHECKS.prefix, { remote: remote('abcdefg', 'abced') }],
    [CHECKS.lagPredictsLoss, { lag: 1 }],
    [CHECKS.noSkip, { processedOnBackup: ['e'] }],
    [CHECKS.boundedReplay, { processedOnBackup: 'bcde'.split('') }],
  ])('fails "%s"', (name, change) => {
    expect(failures(FAILOVER_CHECKS, { ...evidence, ...change })).toEqual([name])
  })
})

describe('active/active', () => {
  const site = { lag: 1, loopedTopics: [], consumed: 'xaybcz'.split('') }
  const east: ActiveSite = { ...site, alias: 'east', remote: remote('xyz', 'xyz') }
  const west: ActiveSite = { ...site, alias: 'west', remote: remote('abc', 'abc') }

  it('passes if each cluster has every order once', () => {
    expect(failures(ACTIVE_ACTIVE_CHECKS, [east, west])).toEqual([])
  })

  it('allows only the repeats that MirrorMaker wrote', () => {
    const failuresOf = (consumed: string) => {
      const site = { ...west, remote: remote('abc', 'abbc'), consumed: consumed.split('') }
      return failures(ACTIVE_ACTIVE_CHECKS, [east, site])
    }
    expect(failuresOf('abbcxyz')).toEqual([])
    expect(failuresOf('abccxyz')).toEqual([CHECKS.equalCounts])
  })

  it.each<[string, Partial<ActiveSite>]>([
    [CHECKS.bothLag, { lag: 0 }],
    [CHECKS.noGap, { remote: remote('abc', 'ab') }],
    [CHECKS.noGap, { remote: remote('abc', 'acb') }],
    [CHECKS.noGap, { remote: remote('abc', 'abcx') }],
    [CHECKS.noGap, { remote: { ...west.remote, copies: log('abc', 0, 1) } }],
    [CHECKS.noLoop, { loopedTopics: ['east.west.orders'] }],
    [CHECKS.equalCounts, { consumed: 'abcxyzz'.split('') }],
    [CHECKS.equalCounts, { consumed: 'abcxyy'.split('') }],
  ])('fails "%s"', (name, change) => {
    expect(failures(ACTIVE_ACTIVE_CHECKS, [east, { ...west, ...change }])).toEqual([name])
  })
})

describe('worker loss', () => {
  const plain: InterruptedFlow = { remote: remote('abcd', 'abcbcd'), takenOver: 3, aborted: 0 }
  const exact: InterruptedFlow = { remote: remote('abcd', 'abcd'), takenOver: 2, aborted: 1 }

  it('reports the duplicates of at-least-once without failing', () => {
    expect(failures(WORKER_LOSS_CHECKS, [plain, exact])).toEqual([])
    expect(workerLossFigures([plain, exact])).toMatchObject({
      'duplicates with at-least-once': 2,
      'duplicates with exactly-once': 0,
    })
  })

  it.each<[string, Partial<InterruptedFlow>, Partial<InterruptedFlow>]>([
    [CHECKS.takeover, { takenOver: 0 }, {}],
    [CHECKS.takeover, {}, { takenOver: 0 }],
    [CHECKS.noGap, { remote: remote('abcd', 'abbd') }, {}],
    [CHECKS.noGap, {}, { remote: remote('abcd', 'abd') }],
    [CHECKS.noDuplicates, {}, { remote: remote('abcd', 'abccd') }],
  ])('fails "%s"', (name, ofPlain, ofExact) => {
    const flows = [
      { ...plain, ...ofPlain },
      { ...exact, ...ofExact },
    ] as const
    expect(failures(WORKER_LOSS_CHECKS, flows)).toEqual([name])
  })
})
