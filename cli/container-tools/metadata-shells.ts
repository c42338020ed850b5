// Kafka's two shells for cluster metadata, as far as tests use them to wait for their brokers.
import {
  asSuperUser,
  defineProgram,
  findZooKeeper,
  type ContainerProgram,
} from '../../containers/programs/index.ts'
import { compareReleases, DEFAULT_RELEASE } from '../../fixture/internal.ts'
import { pinnedRelease } from './old-options.ts'

const CONNECTED = '\nWATCHER::\n\nWatchedEvent state:SyncConnected type:None path:null\n'
/** From this release on, the tree of kafka-metadata-shell has no /brokers. */
const IMAGE_TREE_RELEASE = '3.5'

export const zookeeperShell: ContainerProgram = defineProgram(async (call) => {
  const [servers = '', ...command] = call.args
  if (command.join(' ') !== 'ls /brokers/ids')
    return call.skip('zookeeper-shell supports only "ls /brokers/ids"')

  const { brokers } = await asSuperUser(call, findZooKeeper(call, servers), (admin) =>
    admin.describeCluster(),
  )
  call.stdout(`Connecting to ${servers}\n${CONNECTED}[${sortedIds(brokers).join(', ')}]\n`)
  return 0
})

export const metadataShell: ContainerProgram = defineProgram(async (call) => {
  const release = pinnedRelease(call.image) ?? DEFAULT_RELEASE
  if (compareReleases(release, IMAGE_TREE_RELEASE) >= 0)
    return call.skip(
      `Kafkette cannot run kafka-metadata-shell of Kafka ${IMAGE_TREE_RELEASE} or later`,
    )
  if (!/^(--snapshot|-s) \S+\.log ls \/brokers$/.test(call.args.join(' ')))
    return call.skip('kafka-metadata-shell supports only "ls /brokers"')

  const superUser = call.ownSuperUser?.() ?? null
  if (superUser === null)
    return call.skip('kafka-metadata-shell needs a running broker in its container')

  // A broker that has stopped stays registered.
  const { endpoints } = await asSuperUser(call, superUser, (admin) =>
    admin.cluster.brokers({ includeFenced: true }),
  )
  for (const id of sortedIds(endpoints)) call.stdout(`${id}\n`)
  return 0
})

/** Both shells sort names as text. */
function sortedIds(brokers: readonly { readonly id: number }[]): string[] {
  return brokers.map(({ id }) => String(id)).sort()
}
