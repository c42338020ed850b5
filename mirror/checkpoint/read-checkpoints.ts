import type { ClusterClients } from '../cluster-clients.ts'
import { decodeCheckpoint } from '../records.ts'
import { CheckpointStore } from './checkpoint-store.ts'
import { openInternalLog } from './internal-log.ts'

/** Reads the latest checkpoints of some groups from the target cluster. */
export async function readCheckpoints(
  target: ClusterClients,
  topic: string,
  groups: ReadonlySet<string>,
): Promise<CheckpointStore> {
  const store = new CheckpointStore()
  const log = await openInternalLog(target, topic, (record) => {
    const checkpoint = decodeCheckpoint(record)
    if (groups.has(checkpoint.group)) store.add(checkpoint)
  })
  await log.stop()
  return store
}
