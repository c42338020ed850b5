import { mutantsOf, type Mutant } from './mutant.ts'

/** Bugs in Connect's source and sink offsets. */
export const CONNECT_MUTANTS: readonly Mutant[] = mutantsOf('connect', [
  {
    name: 'source-offset-before-the-ack',
    says: 'a source offset is stored when its record is sent instead of when it is acknowledged',
    invariants: ['source-records-durable', 'source-offsets-monotonic'],
    file: 'connect/runtime/source/submitted-offsets.ts',
    find: 'findIndex(({ isAcked }) => !isAcked)',
    replace: 'findIndex(() => false)',
  },
  {
    name: 'source-ignores-stored-offset',
    says: 'a source task does not get its stored offset, so it starts over and its offset goes back',
    invariants: ['source-offsets-monotonic', 'exactly-once-source'],
    file: 'connect/runtime/source/source-task.ts',
    find: 'return own === undefined ? offsets.read(id.connector, partition) : own',
    replace: 'return own === undefined ? offsets.read(`${id.connector} `, partition) : own',
  },
  {
    name: 'sink-puts-part-of-a-batch',
    says: 'a sink task receives only the last records of a large batch, but the entire batch is committed',
    invariants: ['sink-receives-all'],
    file: 'connect/runtime/sink/sink-task.ts',
    find: 'await task.put([...this.#batch])',
    replace: 'await task.put(this.#batch.slice(-3))',
  },
  {
    name: 'given-up-at-the-second-refusal',
    says: 'a producer fails a batch on its second error instead of at delivery.timeout.ms, which fails a source task',
    invariants: ['groups-and-tasks-run'],
    file: 'src/client/producer/producer-partition.ts',
    find: `return isRetriable || isOutOfOrder ? 'retry' : 'fail'`,
    replace: `return (isRetriable || isOutOfOrder) && batch.attempts < 2 ? 'retry' : 'fail'`,
  },
  {
    name: 'transaction-without-its-offset',
    says: 'an exactly-once source commits its records without the offset of the first source partition',
    invariants: ['exactly-once-source'],
    file: 'connect/runtime/source/exactly-once.ts',
    find: 'for (const record of records(offsets)) {',
    replace: 'for (const record of records(offsets.slice(1))) {',
  },
  {
    name: 'given-before-it-is-given-up',
    says: 'the Connect group leader reassigns a task in the same rebalance that revokes it',
    invariants: ['one-worker-per-task', 'exactly-once-source'],
    file: 'connect/herder/distributed/incremental-assignor.ts',
    find: 'const toAssign = mergeWork(created, reassigned)',
    replace: 'const toAssign = mergeWork(created, reassigned, ...revoked.values())',
  },
  {
    name: 'tasks-keep-their-settings',
    says: 'a new connector configuration reaches the tasks only if the task count changes',
    invariants: ['configs-converge'],
    file: 'connect/store/task-configs.ts',
    find: `    configs.some((config, task) => !areEqual(config, taskConfigs[task] ?? {})) ||
    appliedProperties === null ||
    !areEqual(appliedProperties, properties)`,
    replace: `    appliedProperties === null ||
    !areEqual({}, {})`,
  },
  {
    name: 'known-state-not-told',
    says: 'a worker does not report a task as running if a dead worker’s status already says so',
    invariants: ['task-status-correct'],
    file: 'connect/herder/abstract-herder.ts',
    find: 'else this.statuses.put(id, status)',
    replace: `else if (id.task === null || this.statuses.task(id as TaskId)?.state !== state) {
      this.statuses.put(id, status)
    }`,
  },
  {
    name: 'dead-letters-lost',
    says: 'a rejected record at every third offset is not written to the dead letter queue',
    invariants: ['dead-letters-exact'],
    file: 'connect/runtime/errors/dead-letter-queue.ts',
    find: 'if (raw === null) {',
    replace: 'if (raw === null || raw.offset % 3 === 2) {',
  },
  {
    name: 'status-keeps-its-worker',
    says: 'the status of a moved task still names its previous worker',
    invariants: ['task-status-correct'],
    file: 'connect/herder/abstract-herder.ts',
    find: 'workerId: this.options.workerId,',
    replace: `workerId:
        (id.task === null ? null : this.statuses.task({ connector: id.connector, task: id.task }))
          ?.workerId ?? this.options.workerId,`,
  },
  {
    name: 'settings-told-before-they-are-read',
    says: 'a configuration update is acknowledged before it is read back, so a read returns the old one',
    invariants: ['config-read-your-writes'],
    file: 'src/client/topic-log/topic-log.ts',
    find: 'await Promise.all(stored.map((metadata) => this.#whenRead(metadata)))',
    replace: 'void stored',
  },
  {
    name: 'failure-holds-up-the-others',
    says: 'a task failure stalls the other tasks of its worker for a while',
    invariants: ['task-isolation'],
    file: 'connect/runtime/worker.ts',
    find: 'this.#listener.onTask(id, state, trace)',
    replace: `this.#listener.onTask(id, state, trace)
        if (state === 'FAILED') {
          const lifecycles = [...this.#tasks.values()].map((each) => each.managed.lifecycle)
          for (const each of lifecycles) each.setTarget('PAUSED')
          clock.after(4000, 'mutant', () => {
            for (const each of lifecycles) each.setTarget('STARTED')
          })
        }`,
  },
])
