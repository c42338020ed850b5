import type { Reporter, TestModule } from 'vitest/node'

const LISTED = 20
const COUNT_LINE = /^(\d+) passed, (\d+) failed, (\d+) skipped$/

/**
 * Ends a test run with the slowest files, the skipped tests and a machine-readable line:
 * `N passed, N failed, N skipped`. If a suite is run in two parts, set EARLIER_TEST_COUNT to the
 * last line of the first part, and the second part prints the total.
 */
export default class CountReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[]): void {
    const earlier = process.env['EARLIER_TEST_COUNT']
    const counts = parseCounts(earlier ?? '0 passed, 0 failed, 0 skipped')
    counts.failed += unhandledErrors.length
    const skipped: string[] = []
    for (const module of modules) {
      // An import or a hook can fail without failing any test.
      for (const suite of [module, ...module.children.allSuites()]) {
        if (suite.errors().length > 0) counts.failed += 1
      }
      for (const test of module.children.allTests()) {
        const state = test.result().state
        if (state === 'passed' || state === 'failed') counts[state] += 1
        else skipped.push(`  ${module.relativeModuleId} > ${test.fullName}`)
      }
    }
    const lines = [
      ...section('Slowest files', modules.length > 1 ? slowestFirst(modules) : []),
      ...section('Skipped tests', skipped),
      ...(earlier === undefined ? [] : [`The total includes an earlier run with ${earlier}.`]),
      `${counts.passed} passed, ${counts.failed} failed, ${counts.skipped + skipped.length} skipped`,
    ]
    process.on('exit', () => process.stdout.write(`${lines.join('\n')}\n`))
  }
}

function parseCounts(line: string): Record<'passed' | 'failed' | 'skipped', number> {
  const match = COUNT_LINE.exec(line)
  if (match === null) {
    throw new Error(`EARLIER_TEST_COUNT must be "N passed, N failed, N skipped", but is "${line}"`)
  }
  return { passed: Number(match[1]), failed: Number(match[2]), skipped: Number(match[3]) }
}

/** A file's time includes its imports and hooks. */
function slowestFirst(modules: readonly TestModule[]): string[] {
  return modules
    .map((module) => {
      const { setupDuration, collectDuration, duration } = module.diagnostic()
      return { file: module.relativeModuleId, ms: setupDuration + collectDuration + duration }
    })
    .sort((a, b) => b.ms - a.ms)
    .map(({ file, ms }) => `${(ms / 1000).toFixed(1).padStart(7)} s  ${file}`)
}

function section(title: string, lines: readonly string[]): string[] {
  if (lines.length === 0) return []
  const part = lines.length > LISTED ? ` (${LISTED} of ${lines.length})` : ''
  return [`${title}${part}:`, ...lines.slice(0, LISTED), '']
}
