// Writes the start-up lines of a container's servers to its log.
import { releaseOfImage } from '../images/image-release.ts'
import { vendorOf, type LogLine } from '../images/log-layouts.ts'
import {
  nodeLines,
  registryLines,
  workerLines,
  zooKeeperLines,
  type StartedNode,
} from '../images/startup-lines.ts'
import { zooKeeperPortOf } from '../images/zookeeper-mode.ts'
import { idOf } from '../servers/kafka-clusters.ts'
import type { Server } from '../servers/servers.ts'
import type { ContainerNetwork } from './container-network.ts'
import type { Container } from './container.ts'

/** Call it when the servers are ready. */
export function logStartup(container: Container, network: ContainerNetwork): void {
  const { spec, options, project, zookeeper, log } = container
  const isReplacedZooKeeper = project?.plan.skipped.some(
    ({ service, kind }) => kind === 'zookeeper' && service.name === options.serviceName,
  )
  const port = zooKeeperPortOf(spec.environment)

  if (isReplacedZooKeeper === true) log.writeLines(zooKeeperLines(spec.image, port, 'started'))
  if (isReplacedZooKeeper === true || zookeeper !== null)
    log.writeLines(zooKeeperLines(spec.image, port, 'used'))
  // The only server of a ZooKeeper container is the controller that replaces it.
  if (zookeeper?.hasBrokers === true) return

  for (const server of container.servers) log.writeLines(linesOf(server, container, network))
}

function linesOf(server: Server, container: Container, network: ContainerNetwork): LogLine[] {
  const { kind, origin, broker, service } = server
  if (kind === 'connect') return workerLines(describe(server))
  if (kind === 'registry') return origin === 'redpanda' ? [] : registryLines(service.image)

  // In ZooKeeper mode, the first broker of a cluster becomes its controller.
  const voters = ({ given }: Server): string | undefined => given['controller.quorum.voters']
  const first = [...network.containers]
    .flatMap((each) => (each.isRunning ? each.servers : []))
    .find((each) => each.origin === 'zookeeper' && voters(each) === voters(server))

  const created = container.project?.takeCreatedTopics(server) ?? []
  const newReplicas = created.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ replicas }) => replicas.includes(Number(idOf(server))))
      .map(({ partition }) => `${name}-${partition}`),
  )
  return nodeLines({
    ...describe(server),
    controller: first && describe(first),
    topics: created.map(({ name }) => name).filter((name) => name in (broker?.topics ?? {})),
    newReplicas,
    hasRegistry: Boolean(broker?.registry),
  })
}

function describe({ service: { image, hostname }, broker, origin, given }: Server): StartedNode {
  const { name: release } = broker?.release ?? releaseOfImage(image, vendorOf(image))
  return { image, hostname, release, origin, properties: given }
}
