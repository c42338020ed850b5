import type { Row } from '../row.ts'
import { ACL_ROWS } from './acl-rows.ts'
import { CLUSTER_ROWS } from './cluster-rows.ts'
import { DATA_ROWS, SECRET_TOPIC_ROWS } from './data-rows.ts'
import { GROUP_ROWS } from './group-rows.ts'
import { SHARE_ROWS } from './share-rows.ts'
import { STREAMS_ROWS } from './streams-rows.ts'
import { TOPIC_ROWS } from './topic-rows.ts'
import { TRANSACTION_ROWS } from './transaction-rows.ts'

/** The rows of the authorization matrix, in the order in which they run. */
export const ROWS: readonly Row[] = [
  ...DATA_ROWS,
  ...TOPIC_ROWS,
  ...GROUP_ROWS,
  ...SHARE_ROWS,
  ...STREAMS_ROWS,
  ...TRANSACTION_ROWS,
  ...CLUSTER_ROWS,
  ...ACL_ROWS,
  ...SECRET_TOPIC_ROWS,
]
