import { liveStateOf, rebuiltStateOf } from '../../../broker/index.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'
import { dumpDifference } from './dump-difference.ts'
import { EXPIRATION_MIN_MS } from './partition-model.ts'

/** An idle replica's indexes, epoch cache and producer state equal a rebuild from its files. */
export class RebuiltStateCheck implements StateCheck {
  readonly #watch: ReplicaWatch

  constructor(watch: ReplicaWatch) {
    this.#watch = watch
  }

  atEnd(): void {
    const { report } = this.#watch
    for (const { log: model, partition, name } of this.#watch.liveReplicas()) {
      const { log } = partition
      if (model.batches.length === 0) continue
      // Expired producers are still in the files.
      if (log.config.producerIdExpirationMs < EXPIRATION_MIN_MS) continue
      report.evaluated('replicas-converge')
      const difference = dumpDifference(
        liveStateOf(log),
        rebuiltStateOf(log),
        'rebuilding from the files',
      )
      if (difference !== null) report.violated('replicas-converge', `${name}: ${difference}`)
    }
  }
}
