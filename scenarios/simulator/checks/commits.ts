import type { CommitOperation } from '../history/operation.ts'
import type { HistoryIndex } from './history-index.ts'
import { NEVER } from './indexed-operations.ts'

/** An OffsetCommit for one partition, from invocation to completion. */
export interface CommitInterval {
  readonly operation: CommitOperation
  readonly process: string
  readonly invokedIndex: number
  endedIndex: number
  kind: 'ok' | 'fail' | 'info'
  atMs: number
}

/** Returns the commits in invocation order. */
export function commitsOf(history: HistoryIndex): readonly CommitInterval[] {
  const commits = new Map<number, CommitInterval>()
  for (const { operation, process, kind, index, of, atMs } of history.offsetOperations) {
    if (operation.op !== 'commit') continue
    let commit = commits.get(of)
    if (commit === undefined) {
      commit = { operation, process, invokedIndex: of, endedIndex: NEVER, kind: 'info', atMs }
      commits.set(of, commit)
    }
    if (kind === 'invoke') continue
    commit.endedIndex = kind === 'info' ? NEVER : index
    commit.kind = kind
    commit.atMs = atMs
  }
  return [...commits.values()]
}
