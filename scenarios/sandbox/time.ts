// Node's ways to read the time, on a given clock.

// oxlint-disable-next-line no-restricted-globals
const RealDate = Date

/** The instances are ordinary dates. */
export function createDate(wallMs: () => number): DateConstructor {
  function Date(...args: unknown[]): unknown {
    if (new.target === undefined) return new RealDate(wallMs()).toString()
    return Reflect.construct(RealDate, args.length === 0 ? [wallMs()] : args, new.target)
  }

  // Libraries tell Node's clock from a test runner's fake by its source text.
  const now = (): number => wallMs()
  Object.defineProperty(now, 'toString', { value: () => String(RealDate.now) })

  return Object.defineProperties(Date, {
    ...Object.getOwnPropertyDescriptors(RealDate),
    now: { value: now, writable: true, configurable: true },
  }) as unknown as DateConstructor
}

export function createHrtime(monoMs: () => number): unknown {
  const nowUs = (): number => Math.round(monoMs() * 1000)
  const hrtime = (since: readonly [number, number] = [0, 0]): [number, number] => {
    const nanos = (nowUs() - since[0] * 1e6) * 1000 - since[1]
    const seconds = Math.floor(nanos / 1e9)
    return [seconds, nanos - seconds * 1e9]
  }

  return Object.assign(hrtime, { bigint: () => BigInt(nowUs()) * 1000n })
}
