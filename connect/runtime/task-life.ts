import type { TargetState } from '../common/run-state.ts'

/** What a worker wants of one of its tasks: to run, to wait, to end, or to be given up. */
export class TaskLife {
  readonly #stop = new AbortController()
  readonly #cancel = new AbortController()
  #isPaused: boolean
  #listeners: (() => void)[] = []

  constructor(target: TargetState = 'STARTED') {
    this.#isPaused = target === 'PAUSED'
  }

  /** Aborted when the task is to end. */
  get signal(): AbortSignal {
    return this.#stop.signal
  }

  /** Aborted when nobody waits for the task any more. */
  get cancelSignal(): AbortSignal {
    return this.#cancel.signal
  }

  get isStopping(): boolean {
    return this.#stop.signal.aborted
  }

  /** It must tell and write nothing: another worker may have begun the same task. */
  get isCancelled(): boolean {
    return this.#cancel.signal.aborted
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  /** Called after every change. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** STOPPED changes nothing: whoever stops a connector takes its tasks away. */
  setTarget(target: TargetState): void {
    if (this.isStopping || target === 'STOPPED') return
    this.#isPaused = target === 'PAUSED'
    this.#tell()
  }

  stop(): void {
    if (this.isStopping) return
    this.#stop.abort()
    this.#tell()
  }

  cancel(): void {
    if (this.isCancelled) return
    this.#cancel.abort()
    this.stop()
  }

  /** Waits while the task is paused. False when it is to end. */
  async whenWanted(): Promise<boolean> {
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

  #tell(): void {
    for (const listener of [...this.#listeners]) listener()
  }
}
