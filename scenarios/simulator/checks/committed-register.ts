import type { HistoryEntry } from '../history/history.ts'
import {
  generationScope,
  PROBE_OFFSET,
  type CommitOperation,
  type CommittedOperation,
} from '../history/operation.ts'
import { commitsOf, type CommitInterval } from './commits.ts'
import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import { RunningMax } from './running-max.ts'
import type { HistoryIndex } from './history-index.ts'
import { NEVER } from './indexed-operations.ts'
import { countUpTo } from './read-ranges.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

/**
 * Once any member has its assignment in a newer generation, commits from older generations and lost
 * memberships are rejected. A commit with generation -1 belongs to no member.
 */
export const staleCommits: HistoryRule = {
  invariant: 'stale-commits-rejected',
  check(history, recorder) {
    if (!history.isDurable) return
    const newest = newestGenerations(history)
    for (const { operation, invokedIndex, endedIndex, kind, atMs } of commitsOf(history)) {
      const { group, generation, member, expects } = operation
      if (generation < 0 || endedIndex === NEVER) continue
      const current = newest.get(generationScope(operation))?.before(invokedIndex) ?? -1
      // Under KIP-848 an older epoch is still valid for partitions owned since that epoch.
      const isStale = current > generation && operation.isMemberEpoch !== true
      if (!isStale && expects === undefined) continue
      recorder.evaluated()
      if (kind !== 'ok') continue
      const now =
        current > generation
          ? `which was already in generation ${current}`
          : 'when it was no longer a member'
      recorder.violated(atMs, `${member} committed in generation ${generation} of ${group}, ${now}`)
    }
    checkProbes(history, recorder)
  },
}

/**
 * The committed offset behaves as a linearizable register. An OffsetFetch response is stale if
 * every commit of that offset was overwritten by a later one that was acknowledged, or returned by
 * another fetch, before the request. A commit with an unknown outcome may take effect at any later
 * time. Members query the coordinator that they joined, but an outside observer may reach a zombie
 * coordinator.
 */
export const committedRegister: HistoryRule = {
  invariant: 'committed-offset-current',
  check(history, recorder) {
    if (!history.isDurable) return
    const registers = new Map<string, Register>()
    for (const commit of commitsOf(history)) registerOf(registers, commit.operation).add(commit)
    for (const entry of history.offsetOperations) {
      const { operation } = entry
      if (operation.op === 'list-offsets' || !history.isLasting(operation.topic)) continue
      const register = registerOf(registers, operation)
      const isMember = history.planInfo.groupOf(entry.process) !== null
      const canCheck = isMember || history.seesNoZombies(entry.atMs)
      register.observe(entry, operation, canCheck ? recorder : null)
    }
  },
}

/** No OffsetFetch returns an offset that only probes tried to commit. */
function checkProbes(history: HistoryIndex, recorder: CheckRecorder): void {
  for (const { operation, kind, atMs } of history.offsetOperations) {
    if (operation.op !== 'committed' || kind !== 'ok') continue
    if ((operation.offset ?? -1) < PROBE_OFFSET) continue
    const { group, topic, partition } = operation
    recorder.violated(
      atMs,
      `a commit to ${group} that should have been rejected took effect on ${topic}-${partition}`,
    )
  }
}

/** The highest generation with an assignment, by history index. */
class Generations {
  readonly #indexes: number[] = []
  readonly #generations: number[] = []

  add(index: number, generation: number): void {
    if (generation <= (this.#generations.at(-1) ?? -1)) return
    this.#indexes.push(index)
    this.#generations.push(generation)
  }

  before(index: number): number {
    return this.#generations[countUpTo(this.#indexes, index - 1) - 1] ?? -1
  }
}

function newestGenerations(history: HistoryIndex): ReadonlyMap<string, Generations> {
  const newest = new Map<string, Generations>()
  for (const { operation, index } of history.ownerships) {
    if (operation.op !== 'assigned') continue
    const scope = generationScope(operation)
    getOrInsert(newest, scope, () => new Generations()).add(index, operation.generation)
  }
  return newest
}

function registerOf(
  registers: Map<string, Register>,
  { group, topic, partition }: CommitOperation | CommittedOperation,
): Register {
  return getOrInsert(registers, `${group} ${topic}-${partition}`, () => new Register())
}

/** History indexes from the first commit of an offset to the completion of the last. */
interface Written {
  firstInvoked: number
  lastEnded: number
}

/** One group's committed offset of one partition. */
class Register {
  readonly #written = new Map<number, Written>([[-1, { firstInvoked: -1, lastEnded: -1 }]])
  readonly #commits = new Map<number, CommitInterval>()
  /** Invocation index of the latest commit that must have taken effect by now. */
  readonly #latest = new RunningMax()
  readonly #atInvoke = new Map<number, number>()

  add(commit: CommitInterval): void {
    this.#commits.set(commit.invokedIndex, commit)
  }

  observe(
    { kind, index, of, atMs }: HistoryEntry,
    operation: CommitOperation | CommittedOperation,
    recorder: CheckRecorder | null,
  ): void {
    if (operation.op === 'commit') {
      if (of === index) this.#begin(index)
      if (kind === 'ok') this.#latest.raise(of)
      return
    }
    if (kind === 'invoke') this.#atInvoke.set(index, this.#latest.value)
    if (kind !== 'ok' || operation.offset === undefined) return
    const latest = this.#atInvoke.get(of) ?? this.#latest.value
    this.#atInvoke.delete(of)
    this.#checkResponse(operation, operation.offset, latest, atMs, recorder)
  }

  #begin(index: number): void {
    const commit = this.#commits.get(index)
    if (commit === undefined || commit.kind === 'fail') return
    const { operation, endedIndex } = commit
    const known = this.#written.get(operation.offset)
    if (known === undefined) {
      this.#written.set(operation.offset, { firstInvoked: index, lastEnded: endedIndex })
    } else known.lastEnded = Math.max(known.lastEnded, endedIndex)
  }

  #checkResponse(
    { group, topic, partition }: CommittedOperation,
    offset: number,
    latest: number,
    atMs: number,
    recorder: CheckRecorder | null,
  ): void {
    if (this.#commits.size === 0) return
    recorder?.evaluated()
    const where = `committed offset of ${group} for ${topic}-${partition}`
    const written = this.#written.get(offset)
    if (written === undefined) {
      return recorder?.violated(atMs, `the ${where} is ${offset}, which was never committed`)
    }
    this.#latest.raise(written.firstInvoked)
    if (written.lastEnded >= latest) return
    const newer = this.#commits.get(latest)?.operation.offset ?? offset
    recorder?.violated(atMs, `the ${where} is ${offset}, although ${newer} was committed later`)
  }
}
