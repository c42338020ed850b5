import type { Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import {
  formatStorage,
  inspectDirectory,
  logDirectoriesOf,
  needsInitialVoters,
} from '../../fixture/internal.ts'
import { initialVoters } from '../storage/format-options.ts'

/** The default of the apache/kafka image. A fixed ID lets the nodes of a Compose file agree. */
const DEFAULT_CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw'

/**
 * Formats a new node's log directories, as the apache/kafka image does on its first start. A node
 * with any formatted directory is left alone, so that a missing volume is still reported.
 */
export function formatIfNew(config: Config, clusterId: string | null): void {
  const directories = logDirectoriesOf(config).all.map(inspectDirectory)
  if (directories.some(({ state }) => state === 'formatted')) return
  const standalone = needsInitialVoters(config)
  const voters = initialVoters(config, { standalone })
  if (voters !== null) {
    // Formatting several controllers as standalone would create several clusters.
    const own = voters.map(({ host, port }) => `${host}:${port}`).join()
    if (config.list('controller.quorum.bootstrap.servers').join() !== own) {
      throw new ConfigError(
        'Cannot format this controller automatically. Set controller.quorum.voters ' +
          '(KAFKA_CONTROLLER_QUORUM_VOTERS), or run "kafkette storage format" first.',
      )
    }
  }
  formatStorage({
    config,
    clusterId: clusterId ?? DEFAULT_CLUSTER_ID,
    ignoreFormatted: false,
    voters,
    print: () => undefined,
  })
}
