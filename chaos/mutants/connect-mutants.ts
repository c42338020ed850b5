import type { Mutant } from './mutant.ts'

/** Bugs of Connect: offsets of sources and sinks. */
export const CONNECT_MUTANTS: readonly Mutant[] = [
  {
    name: 'source-offset-before-the-ack',
    says: 'the offset of a source record is stored when it was sent, not when Kafka has it',
    invariants: ['C1', 'C2'],
    profile: 'connect',
    file: 'connect/runtime/source/submitted-offsets.ts',
    find: 'findIndex(({ isAcked }) => !isAcked)',
    replace: 'findIndex(() => false)',
    maxSeeds: 1000,
  },
  {
    name: 'source-begins-anew',
    says: 'a source task is not given its stored offset, so it begins at the beginning and its offset goes back',
    invariants: ['C2', 'C3'],
    profile: 'connect',
    file: 'connect/runtime/source/source-task.ts',
    find: 'return own === undefined ? offsets.read(id.connector, partition) : own',
    replace: 'return own === undefined ? offsets.read(`${id.connector} `, partition) : own',
    maxSeeds: 1000,
  },
  {
    name: 'sink-puts-part-of-a-batch',
    says: 'of a large batch a sink task is given the last records only, and all of it is committed',
    invariants: ['C4'],
    profile: 'connect',
    file: 'connect/runtime/sink/sink-task.ts',
    find: 'await task.put([...this.#batch])',
    replace: 'await task.put(this.#batch.slice(-3))',
    maxSeeds: 1000,
  },
  {
    name: 'given-up-at-the-second-refusal',
    says: 'a producer gives a batch up when it is refused again instead of at its delivery.timeout.ms, and a source task fails with it',
    invariants: ['L5'],
    profile: 'connect',
    file: 'src/client/producer/producer-partition.ts',
    find: `return isRetriable || isOutOfOrder ? 'retry' : 'fail'`,
    replace: `return (isRetriable || isOutOfOrder) && batch.attempts < 2 ? 'retry' : 'fail'`,
    maxSeeds: 1000,
  },
  {
    name: 'transaction-without-its-offset',
    says: 'an exactly-once source commits its records without the offset of the first part of the source',
    invariants: ['C3'],
    profile: 'connect',
    file: 'connect/runtime/source/exactly-once.ts',
    find: 'for (const record of records(offsets)) {',
    replace: 'for (const record of records(offsets.slice(1))) {',
    maxSeeds: 1000,
  },
  {
    name: 'given-before-it-is-given-up',
    says: 'the leader of a Connect group gives work to another member in the round in which its owner is told to give it up',
    invariants: ['C5', 'C3'],
    profile: 'connect',
    file: 'connect/herder/distributed/incremental-assignor.ts',
    find: 'const toAssign = mergeWork(created, reassigned)',
    replace: 'const toAssign = mergeWork(created, reassigned, ...revoked.values())',
    maxSeeds: 1000,
  },
  {
    name: 'tasks-keep-their-settings',
    says: 'new settings of a connector reach its tasks only when their number changes',
    invariants: ['C6'],
    profile: 'connect',
    file: 'connect/store/task-configs.ts',
    find: `    configs.some((config, task) => !areEqual(config, taskConfigs[task] ?? {})) ||
    appliedProperties === null ||
    !areEqual(appliedProperties, properties)`,
    replace: `    appliedProperties === null ||
    !areEqual({}, {})`,
    maxSeeds: 1000,
  },
  {
    name: 'known-state-not-told',
    says: 'a worker does not tell that a task runs when its status says so already, though of a worker that is gone',
    invariants: ['C7'],
    profile: 'connect',
    file: 'connect/herder/abstract-herder.ts',
    find: 'else this.statuses.put(id, status)',
    replace: `else if (id.task === null || this.statuses.task(id as TaskId)?.state !== state) {
      this.statuses.put(id, status)
    }`,
    maxSeeds: 1000,
  },
  {
    name: 'dead-letters-lost',
    says: 'every third offset is forgotten when a sink refuses its record',
    invariants: ['C8'],
    profile: 'connect',
    file: 'connect/runtime/errors/dead-letter-queue.ts',
    find: 'if (raw === null) {',
    replace: 'if (raw === null || raw.offset % 3 === 2) {',
    maxSeeds: 1000,
  },
  {
    name: 'status-keeps-its-worker',
    says: 'a task that has moved is said to run where it ran before',
    invariants: ['C7'],
    profile: 'connect',
    file: 'connect/herder/abstract-herder.ts',
    find: 'workerId: this.options.workerId,',
    replace: `workerId:
        (id.task === null ? null : this.statuses.task({ connector: id.connector, task: id.task }))
          ?.workerId ?? this.options.workerId,`,
    maxSeeds: 1000,
  },
  {
    name: 'settings-told-before-they-are-read',
    says: 'a change of settings is answered when it is written; who asks then is told the old ones',
    invariants: ['C9'],
    profile: 'connect',
    file: 'connect/store/topic-log.ts',
    find: 'await Promise.all(stored.map((metadata) => this.#whenRead(metadata)))',
    replace: 'void stored',
    maxSeeds: 1000,
  },
  {
    name: 'failure-holds-up-the-others',
    says: 'when a task fails, its worker lets the others stand still for a while',
    invariants: ['C10'],
    profile: 'connect',
    file: 'connect/runtime/worker.ts',
    find: 'this.#listener.onTask(id, state, trace)',
    replace: `this.#listener.onTask(id, state, trace)
        if (state === 'FAILED') {
          const lifecycles = [...this.#tasks.values()].map((each) => each.managed.lifecycle)
          for (const each of lifecycles) each.setTarget('PAUSED')
          clock.after(4000, 'planted', () => {
            for (const each of lifecycles) each.setTarget('STARTED')
          })
        }`,
    maxSeeds: 1000,
  },
]
