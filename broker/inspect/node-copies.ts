import { present } from '../../src/base/assert.ts'
import type { Disk } from '../../src/ports/disk.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import type { Store } from '../../src/ports/store.ts'
import { encodeMetadataRecord } from '../../src/wire/metadata-record.ts'
import { writeBatch } from '../../src/wire/record-batch.ts'
import { parseBrokerConfig } from '../config/config.ts'
import { electionOf, NO_NODE, toStored } from '../controller/quorum/election-state.ts'
import { METADATA_DIRECTORY, openMetadataLog } from '../controller/quorum/metadata-log.ts'
import { QUORUM_STATE_KEY } from '../controller/quorum/quorum-state.ts'
import { advertisedEndpoints, listenerPlan } from '../config/listener-config.ts'
import type { BrokerRegistration } from '../metadata/cluster-image.ts'
import { registerBrokerRecord } from '../metadata/image-records.ts'
import { atMetadataLevel } from '../metadata/metadata-level.ts'
import { writeCleanShutdownFile, readMeta } from '../storage/node-identity.ts'

const BROKER_EPOCH_KEY = 'resumed-broker-epoch'

/** A copy of a node's data, taken right after `checkpoint` or while the node was stopped. */
export interface NodeCopy {
  /** The properties of the copy, which has its own listeners. */
  readonly properties: Readonly<Record<string, string>>
  /** The log directories, the one with the metadata log first. */
  readonly disks: readonly Disk[]
  readonly store: Store
  /** Whether the node was running when it was copied. */
  readonly isRunning: boolean
}

/** The state of the quorum when the copies were taken. */
export interface QuorumCopy {
  /** The node with the longest metadata log. */
  readonly nodeId: number
  /** The highest epoch that any node has seen. */
  readonly epoch: number
  readonly brokers: Iterable<BrokerRegistration>
  /** The stored feature levels. */
  readonly features: ReadonlyMap<string, number>
}

/**
 * Turns simultaneous copies of all nodes into an independent cluster that differs only in its
 * addresses. Leaders and ISRs are preserved, and no node waits for a session or election timeout.
 *
 * Every copy gets the longest metadata log, followed by broker registrations with the new
 * addresses. A broker serves no requests until it has replayed its own registration, so it never
 * contacts the original cluster. Every copy also stores a vote for the owner of that log in a new
 * epoch, so that node restarts as a candidate and wins immediately.
 */
export function resumeCopies(
  copies: ReadonlyMap<number, NodeCopy>,
  quorum: QuorumCopy,
  ports: Pick<NodePorts, 'clock' | 'events'>,
): void {
  const { disks } = present(copies.get(quorum.nodeId), 'the copy with the longest log')
  const disk = present(disks[0], 'its disk')
  const directoryId = present(readMeta(disk)?.get('directory.id'), 'its directory.id')
  const vote = electionOf(quorum.epoch + 1, NO_NODE, { id: quorum.nodeId, directoryId })
  const epochs = appendRegistrations(copies, quorum, { ...ports, disk })
  for (const [id, copy] of copies) {
    copy.store.put(QUORUM_STATE_KEY, toStored(vote))
    const [other] = copy.disks
    if (other !== undefined && other !== disk) replaceDirectory(METADATA_DIRECTORY, disk, other)
    const brokerEpoch = epochs.get(id)
    if (brokerEpoch === undefined) continue
    for (const each of copy.disks) writeCleanShutdownFile(each, brokerEpoch)
    copy.store.put(BROKER_EPOCH_KEY, brokerEpoch)
  }
}

/** The broker epoch that `resumeCopies` registered, or null. It is returned only once. */
export function takeResumedEpoch(store: Store): number | null {
  const epoch = store.get(BROKER_EPOCH_KEY)
  if (typeof epoch !== 'number') return null
  store.delete(BROKER_EPOCH_KEY)
  return epoch
}

/** Appends one batch and returns the running brokers' new epochs. Others register as usual. */
function appendRegistrations(
  copies: ReadonlyMap<number, NodeCopy>,
  { brokers, features }: QuorumCopy,
  ports: Pick<NodePorts, 'clock' | 'events' | 'disk'>,
): ReadonlyMap<number, number> {
  const { log } = openMetadataLog({ ports, isCleanStart: true })
  const epochs = new Map<number, number>()
  const records = [...brokers].map((broker, index) => {
    const copy = present(copies.get(broker.id), `the copy of broker ${broker.id}`)
    const listeners = advertisedEndpoints(listenerPlan(parseBrokerConfig(copy.properties)))
    const epoch = copy.isRunning ? log.logEndOffset + index : broker.epoch
    if (copy.isRunning) epochs.set(broker.id, epoch)
    const record = atMetadataLevel(
      { features },
      registerBrokerRecord({ ...broker, epoch, listeners }),
    )
    return { key: null, value: encodeMetadataRecord(record) }
  })
  const nowMs = Math.floor(ports.clock.wallMs())
  const leaderEpoch = Math.max(0, log.latestEpoch)
  const batch = writeBatch({ records, timestampMs: nowMs, partitionLeaderEpoch: leaderEpoch })
  log.appendAsLeader(batch, { leaderEpoch, nowMs, origin: 'raft' })
  log.close()
  return epochs
}

function replaceDirectory(directory: string, from: Disk, to: Disk): void {
  to.remove(directory)
  for (const name of from.list(directory)) {
    const path = `${directory}/${name}`
    const [source, target] = [from.open(path), to.open(path)]
    target.append([source.read(0, source.size())])
    source.close()
    target.close()
  }
}
