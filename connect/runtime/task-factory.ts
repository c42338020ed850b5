import { oncePerLoss } from '../../src/base/data-loss.ts'
import { createWorkerLogger } from '../common/worker-event.ts'
import { pluginContext } from '../config/worker-config.ts'
import { createTaskPlugins } from './task-plugins.ts'
import { createSinkTask } from './sink/sink-factory.ts'
import { createSourceTask } from './source/source-factory.ts'
import type { CreatedTask, TaskOptions } from './task-options.ts'
import type { TaskSpec, TaskFactoryOptions } from './task-setup.ts'

/** Creates a task with its converters, transforms and clients. Throws `ConfigError`. */
export function createTask(shared: TaskFactoryOptions, spec: TaskSpec): CreatedTask {
  const { worker, plugins, clock, random, emit } = shared
  const { config, properties, id, lifecycle, onState, onTopicUsed } = spec
  const { plugin } = config
  const logger = `org.apache.kafka.connect.runtime.Worker${plugin.kind === 'sink' ? 'Sink' : 'Source'}Task`
  const log = createWorkerLogger(emit, id.connector, id.task, logger)
  const warn = (message: string): void => log.emit('setting.ignored', 'warn', message)
  const context = pluginContext(worker, log)
  const reportLoss = oncePerLoss((message) => log.emit('record.altered', 'warn', message))
  const options: Omit<TaskOptions, 'deadLetters'> = {
    id,
    className: plugin.className,
    properties,
    ...createTaskPlugins(worker, config, plugins, { ...context, warn }, context, reportLoss),
    context,
    reportLoss,
    errors: config.errors,
    commitIntervalMs: worker.config.long('offset.flush.interval.ms'),
    commitTimeoutMs: worker.config.long('offset.flush.timeout.ms'),
    clock,
    random,
    log,
    lifecycle,
    onState,
    onTopicUsed,
  }
  return plugin.kind === 'source'
    ? createSourceTask(shared, spec, plugin, options)
    : createSinkTask(shared, spec, plugin, options)
}
