import { voiceOf } from '../common/worker-event.ts'
import { parts } from './connector-parts.ts'
import { createSinkTask } from './sink/sink-factory.ts'
import { createSourceTask } from './source/source-factory.ts'
import type { CreatedTask, TaskOptions } from './task-options.ts'
import type { NewTask, TaskFactoryOptions } from './task-parts.ts'

/** Creates a task with its converters, transforms and clients. Throws `ConfigError`. */
export function createTask(shared: TaskFactoryOptions, made: NewTask): CreatedTask {
  const { worker, plugins, clock, random, tell } = shared
  const { config, properties, id, life, onState, onTopicUsed } = made
  const { plugin } = config
  const logger = `org.apache.kafka.connect.runtime.Worker${plugin.kind === 'sink' ? 'Sink' : 'Source'}Task`
  const options: Omit<TaskOptions, 'deadLetters'> = {
    id,
    className: plugin.className,
    properties,
    ...parts(worker, config, plugins),
    errors: config.errors,
    commitIntervalMs: worker.config.long('offset.flush.interval.ms'),
    commitTimeoutMs: worker.config.long('offset.flush.timeout.ms'),
    clock,
    random,
    voice: voiceOf(tell, id.connector, id.task, logger),
    life,
    onState,
    onTopicUsed,
  }
  return plugin.kind === 'source'
    ? createSourceTask(shared, made, plugin, options)
    : createSinkTask(shared, made, plugin, options)
}
