import type { AsyncCallContext } from '../../../platform/streams/index.ts'

/** A callback for `mapValuesAsync` that returns its value once the test releases it. */
export class HeldCalls {
  readonly started: string[] = []
  readonly signals: AbortSignal[] = []
  #isHeld: (value: string) => boolean = () => true
  #changed = Promise.withResolvers<void>()

  readonly call = async (
    value: string,
    _key: unknown,
    { signal }: AsyncCallContext,
  ): Promise<string> => {
    this.started.push(value)
    this.signals.push(signal)
    while (this.#isHeld(value)) await this.#changed.promise
    return value
  }

  /** Applies to later calls too. */
  releaseAll(except?: string): void {
    this.#isHeld = (value) => value === except
    this.#changed.resolve()
    this.#changed = Promise.withResolvers()
  }
}
