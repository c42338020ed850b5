import { CLEANER_MUTANTS } from './cleaner-mutants.ts'
import { CONNECT_MUTANTS } from './connect-mutants.ts'
import { CONTROLLER_MUTANTS } from './controller-mutants.ts'
import { FOLLOWER_MUTANTS } from './follower-mutants.ts'
import { GROUP_MUTANTS } from './group-mutants.ts'
import { LEADER_MUTANTS } from './leader-mutants.ts'
import { LOG_MUTANTS } from './log-mutants.ts'
import type { Mutant } from './mutant.ts'
import { QUORUM_MUTANTS } from './quorum-mutants.ts'
import { REPLICATION_MUTANTS } from './replication-mutants.ts'
import { SHARE_MUTANTS } from './share-mutants.ts'
import { STORAGE_MUTANTS } from './storage-mutants.ts'
import { TRANSACTION_MUTANTS } from './transaction-mutants.ts'
import { VOTER_MUTANTS } from './voter-mutants.ts'

/** Every invariant check must detect at least one of these. */
export const MUTANTS: readonly Mutant[] = [
  ...REPLICATION_MUTANTS,
  ...LEADER_MUTANTS,
  ...FOLLOWER_MUTANTS,
  ...STORAGE_MUTANTS,
  ...LOG_MUTANTS,
  ...CLEANER_MUTANTS,
  ...CONTROLLER_MUTANTS,
  ...QUORUM_MUTANTS,
  ...VOTER_MUTANTS,
  ...GROUP_MUTANTS,
  ...CONNECT_MUTANTS,
  ...TRANSACTION_MUTANTS,
  ...SHARE_MUTANTS,
]

/** Deprecated names, each with the current name of its mutant. */
const ALIASES: ReadonlyMap<string, string> = new Map([
  ['source-begins-anew', 'source-ignores-stored-offset'],
  ['time-out-without-a-new-epoch', 'timeout-abort-without-epoch-bump'],
])

/** Finds a mutant by its name or by a deprecated alias. */
export function findMutant(name: string): Mutant | undefined {
  const current = ALIASES.get(name) ?? name
  return MUTANTS.find((mutant) => mutant.name === current)
}
