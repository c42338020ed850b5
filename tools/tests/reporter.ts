import { MinimalReporter } from 'vitest/node'
import type { TestCase, TestModule, TestSpecification } from 'vitest/node'
import { CORE_TAG, includesTest, LONG_TAG, mayHaveLongTests, TIERS, type Tier } from './tiers.ts'

const LISTED_FILES = 5
const LISTED_SKIPS = 10
const PROGRESS_WIDTH = 60

/**
 * Prints a progress bar, every failure in full, and a summary whose last line is
 * `N passed, N failed, N skipped`. With TEST_TIMES=1, the summary has the time of every file.
 */
export default class Reporter extends MinimalReporter {
  #fileCount = 0
  #finishedCount = 0

  constructor() {
    // A passing test's output is either meant for the reader or should be fixed, so it is shown.
    super({ silent: false })
  }

  override onTestRunStart(files: readonly TestSpecification[]): void {
    super.onTestRunStart(files)
    this.#fileCount = files.length
    this.#finishedCount = 0
    if (files.length > 1) this.log(`${`${files.length} files`.padEnd(PROGRESS_WIDTH - 4)}100%`)
  }

  override onTestModuleEnd(module: TestModule): void {
    if (module.state() === 'failed') this.log()
    super.onTestModuleEnd(module)

    const printed = this.#progress()
    this.#finishedCount += 1
    if (this.#fileCount > 1) process.stdout.write('.'.repeat(this.#progress() - printed))
  }

  /** Vitest's summary would count the tests of the other tiers as skipped. */
  override reportTestSummary(): void {}

  override onTestRunEnd(...args: Parameters<MinimalReporter['onTestRunEnd']>): void {
    const [modules, unhandledErrors] = args
    this.log('\n')
    super.onTestRunEnd(...args)

    const text = `${this.#summarize(modules, unhandledErrors.length).join('\n')}\n`
    if (this.ctx.config.watch) process.stdout.write(text)
    // Coverage reports and global teardown print later, and the counts have to be last.
    else process.on('exit', () => process.stdout.write(text))
  }

  #progress(): number {
    return Math.floor((PROGRESS_WIDTH * this.#finishedCount) / this.#fileCount)
  }

  #summarize(modules: readonly TestModule[], unhandledCount: number): string[] {
    const { tiers = TIERS } = this.ctx.getProvidedContext()
    const { tagsFilter = [] } = this.ctx.config
    const tests = modules
      .flatMap((module) => [...module.children.allTests()])
      .filter((test) => !isInOtherPart(test, tagsFilter))

    const {
      passed = [],
      failed = [],
      skipped = [],
      pending = [],
      orphaned = [],
    } = Object.groupBy(tests, (test) => classify(test, tiers))
    if (orphaned.length > 0) process.exitCode = 1

    // An import or a hook can fail without failing any test.
    const failedSuites = modules
      .flatMap((module) => [module, ...module.children.allSuites()])
      .filter((suite) => suite.errors().length > 0)
    const failedCount = failed.length + orphaned.length + failedSuites.length + unhandledCount
    const notRun = [...skipped, ...pending]

    // Vitest accepts a run in which the filters leave out every test.
    const isEmpty = passed.length + failedCount === 0
    if (isEmpty && !this.ctx.config.passWithNoTests) process.exitCode = 1

    const listedFiles = process.env['TEST_TIMES'] === '1' ? Infinity : LISTED_FILES

    return [
      ...section('Slowest files', formatTimes(modules), listedFiles),
      ...section('Skipped tests', notRun.map(formatName), LISTED_SKIPS),
      ...section('Long tests whose file must import long-tests.ts', orphaned.map(formatName)),
      ...section('Tiers not run (npm run test:all runs every tier)', formatOtherTiers(tiers)),
      ...(isEmpty ? ['No test ran. Check the paths, the filters and the tier.'] : []),
      `Finished in ${formatSeconds(this.end - this.start).trim()}`,
      `${passed.length} passed, ${failedCount} failed, ${notRun.length} skipped`,
    ]
  }
}

/** CI runs the core and the rest of a suite as two steps, and neither has skipped the other's tests. */
function isInOtherPart(test: TestCase, tagsFilter: readonly string[]): boolean {
  return tagsFilter.includes(test.tags.includes(CORE_TAG) ? `!${CORE_TAG}` : CORE_TAG)
}

/** An orphaned test is one that `npm test` leaves out and `test:sim` would not find. */
function classify(
  test: TestCase,
  tiers: readonly Tier[],
): 'passed' | 'failed' | 'skipped' | 'pending' | 'other tier' | 'orphaned' {
  if (tiers.some((tier) => includesTest(tier, test.tags))) return test.result().state

  const isOrphaned = test.tags.includes(LONG_TAG) && !mayHaveLongTests(test.module.moduleId)
  return isOrphaned ? 'orphaned' : 'other tier'
}

/** A file's time includes its hooks, and the imports that its worker had not loaded yet. */
function formatTimes(modules: readonly TestModule[]): string[] {
  return modules
    .map((module) => {
      const { setupDuration, collectDuration, duration } = module.diagnostic()
      const wallMs = setupDuration + collectDuration + duration
      return { file: module.relativeModuleId, wallMs, cpuMs: module.meta().cpuMs }
    })
    .sort((a, b) => (b.cpuMs ?? b.wallMs) - (a.cpuMs ?? a.wallMs))
    .map(({ file, wallMs, cpuMs }) => {
      const cpu = cpuMs === undefined ? '' : `${formatSeconds(cpuMs)} CPU`
      return `${cpu}${formatSeconds(wallMs)} wall  ${file}`
    })
}

function formatOtherTiers(tiers: readonly Tier[]): string[] {
  const others = TIERS.filter(({ script }) => !tiers.some((tier) => tier.script === script))
  return others.map(({ script, contents }) => `  npm run ${script.padEnd(13)}${contents}`)
}

function formatName(test: TestCase): string {
  const result = test.result()
  const reason = result.state === 'skipped' && result.note !== undefined ? ` (${result.note})` : ''
  return `  ${test.module.relativeModuleId} > ${test.fullName}${reason}`
}

function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1).padStart(6)} s`
}

function section(title: string, lines: readonly string[], limit = Infinity): string[] {
  if (lines.length === 0) return []

  const part = lines.length > limit ? ` (${limit} of ${lines.length})` : ''
  return [`${title}${part}:`, ...lines.slice(0, limit), '']
}
