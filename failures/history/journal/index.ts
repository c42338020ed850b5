// The complete history of a chaos run.
export {
  fetchesOf,
  findRefetches,
  isSamePartition,
  type CommitEntry,
  type EndTxnEntry,
  type FetchEntry,
  type JournalEntry,
  type LastRequestEntry,
  type RequestOutcome,
  type ProduceEntry,
  type RecordContent,
  type RecordPosition,
  type RequestEntry,
  type ResetEntry,
  type TopicEntry,
  type UnsupportedEntry,
} from '../entries.ts'
export { countOffsets, generationOf, Generations, logOffsetOf } from '../generations.ts'
export { Journal, type OpenRequest } from './journal.ts'
