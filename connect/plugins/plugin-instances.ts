interface Killable {
  onWorkerKill?(): void
}

/** The connectors and tasks of a worker that want to know if the worker is killed. */
export class PluginInstances {
  /** Weak, because a stopped instance is not removed. */
  readonly #instances = new Set<WeakRef<Killable>>()

  track<Instance extends Killable>(instance: Instance): Instance {
    if (instance.onWorkerKill === undefined) return instance
    for (const each of this.#instances) if (each.deref() === undefined) this.#instances.delete(each)
    this.#instances.add(new WeakRef(instance))
    return instance
  }

  kill(): void {
    for (const each of this.#instances) each.deref()?.onWorkerKill?.()
    this.#instances.clear()
  }
}
