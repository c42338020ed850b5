import type { TargetState } from '../common/run-state.ts'

/** Carries the worker's pause, resume, stop and cancel signals to a task. */
export class TaskLifecycle {
  readonly #stop = new AbortController()
  readonly #cancel = new AbortController()
  #isPaused: boolean
  #listeners: (() => void)[] = []

  constructor(target: TargetState = 'STARTED') {
    this.#isPaused = target === 'PAUSED'
  }

  /** Aborted when the task must stop. */
  get signal(): AbortSignal {
    return this.#stop.signal
  }

  /** Aborted when the graceful shutdown timeout has expired. */
  get cancelSignal(): AbortSignal {
    return this.#cancel.signal
  }

  get isStopping(): boolean {
    return this.#stop.signal.aborted
  }

  /** A cancelled task must not report or write anything: another worker may be running it. */
  get isCancelled(): boolean {
    return this.#cancel.signal.aborted
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** STOPPED is ignored, because stopping a connector removes its tasks. */
  setTarget(target: TargetState): void {
    if (this.isStopping || target === 'STOPPED') return
    this.#isPaused = target === 'PAUSED'
    this.#notify()
  }

  stop(): void {
    if (this.isStopping) return
    this.#stop.abort()
    this.#notify()
  }

  cancel(): void {
    if (this.isCancelled) return
    this.#cancel.abort()
    this.stop()
  }

  /** Waits while the task is paused. Returns false if it must stop. */
  async awaitUnpause(): Promise<boolean> {
    while (this.#isPaused && !this.isStopping) {
      await new Promise<void>((resolve) => {
        const onChange = (): void => {
          this.#listeners = this.#listeners.filter((each) => each !== onChange)
          resolve()
        }
        this.#listeners.push(onChange)
      })
    }
    return !this.isStopping
  }

  #notify(): void {
    for (const listener of [...this.#listeners]) listener()
  }
}
