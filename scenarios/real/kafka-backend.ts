import { newClusterId } from '../../src/real/node-random.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { ProcessBackend } from './process-backend.ts'
import { layOut, propertiesOf, type NodeLayout } from './node-layout.ts'
import { ApacheKafka } from '../../launch/apache-kafka/apache-kafka.ts'
import { KafkaNode } from './kafka-node.ts'
import { MissingRequirementError } from '../../launch/apache-kafka/requirements.ts'

export interface KafkaBackendOptions {
  readonly env: NodeJS.ProcessEnv
  /** Receives progress messages about slow steps. */
  readonly onNotice: (text: string) => void
}

/**
 * Starts the plan's cluster on Apache Kafka, with the same layout, proxies and faults as Kafkette.
 * Throws `MissingRequirementError` if Java or Maven is not installed.
 */
export async function startKafkaBackend(
  plan: Plan,
  { env, onNotice }: KafkaBackendOptions,
): Promise<ProcessBackend> {
  const distribution = await ApacheKafka.find(env, onNotice).catch((error: unknown) => {
    if (!(error instanceof MissingRequirementError)) throw error
    const alternative = 'To use a running cluster instead, pass --bootstrap-server HOST:PORT.'
    throw new MissingRequirementError(`${error.message} ${alternative}`)
  })
  const directory = temporaryDirectory()
  const layouts = await layOut(plan, directory)
  const clusterId = newClusterId()
  const nodes = layouts.map(
    (layout) =>
      new KafkaNode({
        distribution,
        layout,
        clusterId,
        properties: { ...propertiesOf(plan, layout, layouts), ...ownProperties(layout) },
        onDied: (reason) => backend.nodeDied(layout.name, reason),
      }),
  )
  const backend: ProcessBackend = new ProcessBackend({
    mode: 'kafka',
    plan,
    nodes,
    release: () => removeDirectory(directory),
  })
  await backend.start()
  return backend
}

/** Apache Kafka advertises its controller listener too, so that must also point to the proxy. */
function ownProperties({ addresses }: NodeLayout): Readonly<Record<string, string>> {
  const { host, client, controller } = addresses
  const advertised = [`PLAINTEXT://${host}:${client.proxyPort}`]
  if (controller !== null) advertised.push(`CONTROLLER://${host}:${controller.proxyPort}`)
  return {
    'advertised.listeners': advertised.join(','),
    'share.coordinator.state.topic.min.isr': '1',
    'transaction.state.log.min.isr': '1',
  }
}
