import { JavaPattern } from '../../../../src/base/patterns/java-pattern.ts'
import type { Redactor } from '../../../../src/base/redaction.ts'
import { Admin, type ClientPorts } from '../../../../src/client/index.ts'
import { createWorkerLogger, type WorkerLogger } from '../../../common/worker-event.ts'
import { redactEvents, startRedacted } from '../../../config/connector-secrets.ts'
import { startStandalone, type StandaloneWorker, type WorkerEvent } from '../../../index.ts'
import { settlesWithin } from '../../../runtime/waiting.ts'
import { mirrorPlugins } from '../../plugins.ts'
import { ClusterProbe, WARN_AFTER_MS } from '../cluster-probe.ts'
import { GroupOffsetStore } from './group-offset-store.ts'
import {
  legacyConfigs,
  SOURCE_ALIAS,
  TARGET_ALIAS,
  type LegacyArguments,
  type LegacyConfigs,
} from './legacy-configs.ts'

export interface LegacyMirrorMakerOptions extends LegacyArguments {
  readonly ports: ClientPorts
  readonly redactor?: Redactor
  readonly onEvent: (event: WorkerEvent) => void
}

/**
 * Runs MirrorMaker 1's arguments as a MirrorSourceConnector on a standalone worker. Waits for both
 * clusters without a timeout. Rejects with `ConfigError` or `ConnectError`.
 */
export async function startLegacyMirrorMaker(
  options: LegacyMirrorMakerOptions,
): Promise<StandaloneWorker> {
  return startRedacted(options, start)
}

async function start(
  options: LegacyMirrorMakerOptions,
  redactor: Redactor,
): Promise<StandaloneWorker> {
  const { consumer, producer, ports, onEvent } = options
  for (const settings of [consumer, producer]) redactor.addSettings(settings)
  const log = createWorkerLogger(redactEvents(redactor, onEvent), null)
  const configs = legacyConfigs(options)
  for (const warning of configs.warnings) log.emit('setting.ignored', 'warn', warning)
  await waitForClusters(configs, ports, log)
  const offsets = new GroupOffsetStore(new Admin(configs.sourceAdmin, ports), configs.groupId)
  try {
    if (configs.startsAtEnd) {
      const pattern = new JavaPattern(options.include)
      const isCommitted = consumer['isolation.level']?.trim() === 'read_committed'
      await offsets.open()
      await offsets.commitEndOffsets(
        (topic) => pattern.test(topic),
        isCommitted ? 'read_committed' : 'read_uncommitted',
      )
    }
    return await startStandalone({
      workerProperties: configs.worker,
      connectors: [configs.connector],
      plugins: mirrorPlugins,
      offsets,
      ports,
      redactor,
      onEvent,
    })
  } catch (error) {
    await offsets.close()
    throw error
  }
}

async function waitForClusters(
  { sourceAdmin, targetAdmin }: LegacyConfigs,
  ports: ClientPorts,
  log: WorkerLogger,
): Promise<void> {
  const probes: ClusterProbe[] = []
  try {
    probes.push(new ClusterProbe(SOURCE_ALIAS, sourceAdmin, ports))
    probes.push(new ClusterProbe(TARGET_ALIAS, targetAdmin, ports))
    const all = Promise.all(probes.map(({ settled }) => settled))
    if (!(await settlesWithin(ports.clock, WARN_AFTER_MS, all))) {
      for (const { brokers, problem } of probes) {
        if (brokers === null) log.emit('warning', 'warn', `${problem}, trying again`)
      }
    }
    await all
  } finally {
    await Promise.all(probes.map((probe) => probe.close()))
  }
}
