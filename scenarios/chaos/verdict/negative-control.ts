import type { NegativeControlReport } from '../report.ts'

export function judgeFailures(
  mustFail: readonly string[],
  failed: readonly string[],
  label: (name: string) => string,
  error: string | null = null,
): Pick<NegativeControlReport, 'isDetected' | 'detail'> {
  const found = mustFail.filter((name) => failed.includes(name)).map(label)
  if (found.length > 0)
    return { isDetected: true, detail: `Failed as expected: ${found.join(', ')}.` }
  const result = failed.length === 0 ? 'it passed' : `it failed ${failed.map(label).join(', ')}`
  const instead = error === null ? result : `it ended with an error: ${error}`
  const expected = mustFail.map(label).join(' or ')
  return { isDetected: false, detail: `Expected a failure of ${expected}, but ${instead}.` }
}
