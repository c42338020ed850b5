import { liveStateOf, rebuiltStateOf } from '../../broker/index.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'

const EXPIRATION_MIN_MS = 3_600_000

/** An idle replica's indexes, epoch cache and producer state equal a rebuild from its files. */
export class RebuiltStateCheck implements StateCheck {
  readonly invariants = ['replicas-converge'] as const
  readonly #watch: ReplicaWatch

  constructor(watch: ReplicaWatch) {
    this.#watch = watch
  }

  atEnd(): void {
    const { report } = this.#watch
    for (const model of this.#watch.models.values()) {
      for (const nodeId of model.replicas.keys()) {
        const replica = this.#watch.live(model, nodeId)
        if (replica === null || replica.log.batches.length === 0) continue
        const { log } = replica.partition
        // Expired producers are still in the files.
        if (log.config.producerIdExpirationMs < EXPIRATION_MIN_MS) continue
        report.evaluated('replicas-converge')
        const [live, rebuilt] = [liveStateOf(log).split('\n'), rebuiltStateOf(log).split('\n')]
        const at = live.findIndex((line, index) => line !== rebuilt[index])
        if (at === -1 && live.length === rebuilt.length) continue
        const index = at === -1 ? live.length : at
        const [own, due] = [live[index] ?? '(end of state)', rebuilt[index] ?? '(end of state)']
        report.violated(
          'replicas-converge',
          `${replica.name}: memory has "${own}", but rebuilding from the files produces "${due}"`,
        )
      }
    }
  }
}
