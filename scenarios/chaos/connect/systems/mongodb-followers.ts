// Finds out what would receive the changes to a new collection in MongoDB. It only reads.
import type { Db } from 'mongodb'
import { unknownFollowers } from './external-system.ts'
import { SCRATCH_PREFIX } from './settings.ts'

/** `$currentOp` is no snapshot, so it can miss a cursor between two `getMore` commands. */
const LISTINGS = 10
const TAILING_CURSORS = [
  { $currentOp: { allUsers: true, idleCursors: true } },
  { $match: { 'cursor.tailable': true } },
]
const SCRATCH_NAME = new RegExp(`${SCRATCH_PREFIX}[0-9a-f]{12}`)

export interface TailingCursor {
  readonly ns: string
  readonly cursor: { readonly originatingCommand?: unknown }
}

export async function findMongoFollowers(admin: Db, database: string): Promise<readonly string[]> {
  const hello = await admin.command({ hello: 1 })
  if (hello['msg'] === 'isdbgrid') return unknownFollowers('the cluster is sharded')
  // A standalone server has no oplog.
  if (hello['setName'] === undefined) return []

  try {
    // Unlike `hello`, this also lists hidden members.
    const { members } = (await admin.command({ replSetGetStatus: 1 })) as {
      members: readonly { name: string; self?: boolean; stateStr: string }[]
    }
    const others = members.filter(({ self, stateStr }) => self !== true && stateStr !== 'ARBITER')

    const cursors: TailingCursor[] = []
    for (let count = 0; count < LISTINGS; count++) {
      cursors.push(...(await admin.aggregate<TailingCursor>(TAILING_CURSORS).toArray()))
    }
    return [
      ...others.map(({ name }) => `the replica set member ${name}`),
      ...listStreams(cursors, database),
    ]
  } catch (error) {
    const isUnauthorized = (error as { codeName?: string }).codeName === 'Unauthorized'
    return unknownFollowers(isUnauthorized ? 'the login lacks the role clusterMonitor' : error)
  }
}

export function listStreams(
  cursors: readonly TailingCursor[],
  database: string,
): readonly string[] {
  const descriptions = new Map([
    [`${database}.$cmd.aggregate`, `a change stream on the database ${database}`],
    ['admin.$cmd.aggregate', 'a change stream on the whole deployment'],
    ['local.oplog.rs', 'a reader of the oplog'],
  ])

  // The cursor of a worker that an earlier run killed stays open for ten minutes.
  const foreign = cursors.filter(
    ({ cursor }) => !SCRATCH_NAME.test(JSON.stringify(cursor.originatingCommand ?? null)),
  )
  return [...new Set(foreign.flatMap(({ ns }) => descriptions.get(ns) ?? []))]
}
