// Two runs of an application must not overlap if they would share a file, a database or a port.
import {
  findGroupMembers,
  readResources,
  readWrittenBytes,
} from '../../../src/real/linux-processes.ts'

/** Ports from here on are what Linux assigns by default if a server asks for any free port. */
const FIRST_EPHEMERAL_PORT = 32_768
/** Devices, and the JVM's counters, which each process has for itself. */
const PRIVATE_FILE = /^\/(dev|proc|sys)\/|\/hsperfdata_/

/**
 * Watches these process groups. The result says whether they have since written to no file, and have
 * no writable file, no fixed port, and no TCP connection to another port than `ownPorts`.
 */
export function watchExternalState(
  groupIds: readonly number[],
  ownPorts: readonly number[],
): () => Promise<boolean> {
  const listPids = (): readonly number[] => findGroupMembers(groupIds).map(({ pid }) => pid)
  const before = listPids().map(readWrittenBytes)

  return async () => {
    const pids = listPids()
    const isObservable = before.length > 0 && !before.includes(null)
    if (!isObservable || pids.map(readWrittenBytes).join() !== before.join()) return false

    const { writableFiles, listeningPorts, peerPorts } = await readResources(pids)
    return (
      writableFiles.every((path) => PRIVATE_FILE.test(path)) &&
      listeningPorts.every((port) => port >= FIRST_EPHEMERAL_PORT || ownPorts.includes(port)) &&
      // The runner cannot see the files and connections inside a container.
      peerPorts.length > 0 &&
      peerPorts.every((port) => ownPorts.includes(port))
    )
  }
}
