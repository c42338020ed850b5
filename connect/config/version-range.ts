const RANGE = /([[(])([^,[\]()]*)(?:,([^[\]()]*))?([\])])/g

interface Restriction {
  readonly low: string
  readonly high: string
  readonly includesLow: boolean
  readonly includesHigh: boolean
}

/**
 * A range of plugin versions in Maven syntax (KIP-891): `1.2` (an exact version), `[1.0,2.0)`,
 * `[1.0,)` or `(,1.0],[1.2,)`.
 */
export class PluginVersionRange {
  readonly #restrictions: readonly Restriction[]

  private constructor(restrictions: readonly Restriction[]) {
    this.#restrictions = restrictions
  }

  /** Returns null, meaning any version, for `latest` or an empty string. */
  static parse(text: string | null): PluginVersionRange | null {
    const spec = text?.trim() ?? ''
    if (spec === '' || spec.toLowerCase() === 'latest') return null
    const found = [...spec.matchAll(RANGE)].map(([, open, low = '', high = low, close]) => ({
      low: low.trim(),
      high: high.trim(),
      includesLow: open === '[',
      includesHigh: close === ']',
    }))
    const exactly = { low: spec, high: spec, includesLow: true, includesHigh: true }
    return new PluginVersionRange(found.length === 0 ? [exactly] : found)
  }

  includes(version: string): boolean {
    return this.#restrictions.some(({ low, high, includesLow, includesHigh }) => {
      const above = low === '' ? 1 : compareVersions(version, low)
      const below = high === '' ? -1 : compareVersions(version, high)
      return (
        (above > 0 || (above === 0 && includesLow)) && (below < 0 || (below === 0 && includesHigh))
      )
    })
  }

  toString(): string {
    return this.#restrictions
      .map(({ low, high, includesLow, includesHigh }) =>
        [includesLow ? '[' : '(', low, ',', high, includesHigh ? ']' : ')'].join(''),
      )
      .join(',')
  }
}

/** Compares component by component. Missing components count as 0. */
function compareVersions(a: string, b: string): number {
  const [left, right] = [a, b].map((version) => version.split(/[.-]/))
  const length = Math.max(left?.length ?? 0, right?.length ?? 0)
  for (let at = 0; at < length; at += 1) {
    const difference = compareParts(left?.[at] ?? '0', right?.[at] ?? '0')
    if (difference !== 0) return difference
  }
  return 0
}

function compareParts(a: string, b: string): number {
  const areNumbers = /^\d+$/.test(a) && /^\d+$/.test(b)
  if (areNumbers) return Number(a) - Number(b)
  if (a === b) return 0
  // A qualifier marks a pre-release: 4.0-rc1 is older than 4.0.
  if (/^\d+$/.test(a)) return 1
  if (/^\d+$/.test(b)) return -1
  return a < b ? -1 : 1
}
