// Gives the cluster of `start --image` the exec and the log of a container, for Python's KafkaContainer.
import { EngineSocket } from '../../containers/docker/engine-socket.ts'
import { releaseOfImage } from '../../containers/images/image-release.ts'
import { nodeLines } from '../../containers/images/startup-lines.ts'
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

  const readyLines = cluster.brokers
    .map(({ id }) => ({ 'node.id': String(id), 'process.roles': 'broker' }))
    .flatMap((properties) =>
      nodeLines({
        image,
        hostname: 'kafka',
        release: releaseOfImage(image).name,
        properties,
        origin: 'zookeeper',
      }),
    )
    .map(({ text }) => text.trimEnd())
  return {
    ...service,
    ready: { ...service.ready, containerSocket: socket.path, readyLines },
    stop: () => {
      socket.close()
      return service.stop()
    },
  }
}
