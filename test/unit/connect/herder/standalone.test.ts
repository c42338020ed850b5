// A hanging connector does not block the other connectors of a standalone worker.
import { expect, it } from 'vitest'
import type { SourceConnectorPlugin } from '../../../../connect/api/plugin-types.ts'
import { parseStandaloneConfig } from '../../../../connect/config/worker-config.ts'
import { StandaloneHerder } from '../../../../connect/herder/standalone.ts'
import { Loggers } from '../../../../connect/common/loggers.ts'
import { builtinPlugins } from '../../../../connect/main/builtin-plugins.ts'
import { Plugins } from '../../../../connect/plugins/plugins.ts'
import { causesOf } from '../../../../connect/runtime/errors/failure-trace.ts'
import { ConfigStore } from '../../../../connect/store/config-store.ts'
import { StatusStore } from '../../../../connect/store/status-store.ts'
import { MemoryKafka } from '../../../../connect/testing/memory-kafka.ts'
import { MemoryOffsets } from '../../../../connect/testing/memory-offsets.ts'
import { createWorkerLogger } from '../../../../connect/common/worker-event.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'
import { scriptedSource } from '../../../support/connect/connect-scripts.ts'
import { settle, settleFor } from '../../../support/sim/sim-promise.ts'
import { Redactor } from '../../../../src/base/redaction.ts'

const STRING = 'org.apache.kafka.connect.storage.StringConverter'
const NEW = { replaces: false, target: null } as const
const world = new SimWorld({ seed: 1 })

const never = new Promise<never>(() => undefined)

/** Creates a herder whose connectors hang in the method named by their `hangs` setting. */
function createHerder(): StandaloneHerder {
  const { clock, random } = world.node('worker').ports
  const properties = {
    'bootstrap.servers': 'localhost:9092',
    'key.converter': STRING,
    'value.converter': STRING,
    'offset.storage.file.filename': 'none',
  }
  const idle = scriptedSource(async (context) => {
    await context.sleep(1000)
    return null
  })
  const create: SourceConnectorPlugin['create'] = () => {
    let hangs: string | undefined
    return {
      start: (given) => {
        hangs = given.hangs
        return hangs === 'start' ? never : undefined
      },
      taskConfigs: () => (hangs === 'taskConfigs' ? never : [{}]),
    }
  }
  return new StandaloneHerder({
    worker: parseStandaloneConfig(
      properties,
      createWorkerLogger(() => undefined, null),
    ),
    plugins: new Plugins([...builtinPlugins, { ...idle, create }]),
    clients: new MemoryKafka(clock),
    offsets: new MemoryOffsets(),
    configs: new ConfigStore(),
    statuses: new StatusStore(),
    loggers: new Loggers(clock),
    workerId: 'localhost:8083',
    clock,
    random,
    emit: () => undefined,
    traceOf: causesOf,
    redactor: new Redactor(),
  })
}

it.each(['start', 'taskConfigs'])(
  'continues while a connector never returns from %s',
  async (hangs) => {
    const herder = createHerder()
    await settle(world, herder.start())
    const config = { 'connector.class': 'Scripted' }
    herder.put('slow', { ...config, name: 'slow', hangs }, NEW).catch(() => undefined)
    await settleFor(world, 10)
    const beganUs = world.scheduler.nowUs
    await settle(world, herder.put('good', { ...config, name: 'good' }, NEW))
    expect(world.scheduler.nowUs - beganUs).toBeLessThan(1_000_000)
    await settleFor(world, 100)
    expect(herder.report('good').tasks.map(({ state }) => state)).toEqual(['RUNNING'])
    await settle(world, herder.stop())
  },
)
