// Gives the cluster of `start --image` the exec and the log of a container, for Python's KafkaContainer.
import { EngineSocket } from '../../containers/docker/engine-socket.ts'
import { nodeReadyLines } from '../../containers/images/ready-lines.ts'
import type { Cluster } from '../../fixture/index.ts'
import { temporaryDirectory } from '../../src/real/data-directory.ts'
import type { ReadyService } from './serve.ts'

export async function asContainer(
  service: ReadyService,
  cluster: Cluster,
  image: string,
): Promise<ReadyService> {
  const socket = new EngineSocket(async () => {
    const { createEngine } = await import('../compose/run-containers.ts')
    const engine = createEngine({}, temporaryDirectory())
    await engine.adoptCluster(cluster, image)
    return engine
  })
  await socket.listen()

  const readyLines = cluster.brokers.flatMap(({ id }) => nodeReadyLines(id, true, 'zookeeper'))
  return {
    ...service,
    ready: { ...service.ready, containerSocket: socket.path, readyLines },
    stop: () => {
      socket.close()
      return service.stop()
    },
  }
}
