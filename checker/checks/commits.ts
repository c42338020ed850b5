import type { CommitOperation } from '../history/operation.ts'
import type { HistoryIndex } from './history-index.ts'
import { NEVER } from './never.ts'

/** An OffsetCommit of one partition from its invocation to its end. */
export interface Commit {
  readonly operation: CommitOperation
  readonly process: string
  readonly invokedIndex: number
  endedIndex: number
  kind: 'ok' | 'fail' | 'info'
  atMs: number
}

/** In the order of invocation. */
export function commitsOf(history: HistoryIndex): readonly Commit[] {
  const commits = new Map<number, Commit>()
  for (const { operation, process, kind, index, of, atMs } of history.others) {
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
