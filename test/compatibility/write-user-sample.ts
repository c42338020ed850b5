// Adds to a sample what users keep outside a cluster: seeds of chaos schedule 3 and of maintenance,
// simulation replays, a policy file, course progress, a teacher's exercise with a student's progress,
// and a baseline of `kafkette bench service`. It takes the arguments of write-sample.ts.
import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type * as ConfigFile from '../../cli/start/config-file.ts'
import type * as Chaos from '../../scenarios/chaos/index.ts'
import type * as Faults from '../../scenarios/chaos/simulation/fault-table.ts'
import type * as Plans from '../../scenarios/chaos/simulation/run-plan.ts'
import type * as Exercises from '../../teaching/exercises/project.ts'
import type * as Teaching from '../../teaching/playground/playground.ts'
import { loadCourseHooks, renderWithStorage } from './course-hooks.ts'
import { simulateBilling } from './commands.ts'
import { load, output, release, releaseMain } from './release.ts'
import {
  archive,
  enterTemporaryDirectory,
  maintenanceSchedules,
  SERVICE_BENCHMARK,
  thirdSchedules,
} from './sample.ts'

const chaos = (await load('scenarios/chaos/index.ts')) as typeof Chaos

const leaveDirectory = enterTemporaryDirectory()
mkdirSync('user')

writeFileSync('user/schedule-3.json', JSON.stringify(thirdSchedules(chaos)))
writeFileSync('user/maintenance.json', JSON.stringify(maintenanceSchedules(chaos)))
await writePolicy()
await writeProgress()
await writeExercise()
await writeReplays()
writeServiceBaseline()

archive('user', join(output, 'user-files.json.gz'))
leaveDirectory()

/** Stores the example of the release's manual, and the options that the release reads from it. */
async function writePolicy(): Promise<void> {
  const { readPolicyFile } = (await load('cli/start/config-file.ts')) as typeof ConfigFile
  const page = readFileSync(join(release, 'docs/reference/policy.md'), 'utf8')

  writeFileSync('user/policy.yaml', /```yaml\n(.*?)```/s.exec(page)![1]!)
  writeFileSync('user/policy.json', JSON.stringify(await readPolicyFile('user/policy.yaml')))
}

/** Stores the `localStorage` of a student who has completed every lesson and challenge. */
async function writeProgress(): Promise<void> {
  const hooks = await loadCourseHooks(load)
  const { Playground } = (await load('teaching/playground/playground.ts')) as typeof Teaching

  const { lessons, challenges } = await new Playground().catalogue()
  const completed = lessons.map(({ name }) => name)
  const solved = challenges.map(({ name }) => name)

  const items = {}
  renderWithStorage(hooks, items, () => {
    hooks.useCompleted('challenge', solved)
    hooks.useCourse(lessons, { revision: 1, lessons, completed, current: null }).setShowsAll(true)
  })
  writeFileSync('user/progress.json', JSON.stringify({ items, completed, solved }))
}

/** Stores a project with the exercise of the release's manual, solved after one hint. */
async function writeExercise(): Promise<void> {
  const { ExerciseProject } = (await load('teaching/exercises/project.ts')) as typeof Exercises
  const page = readFileSync(join(release, 'docs/reference/exercises.md'), 'utf8')
  mkdirSync('teacher/javascript/exercises', { recursive: true })
  writeFileSync('teacher/exercises.yaml', /```yaml exercises\.yaml\n(.*?)```/s.exec(page)![1]!)
  writeFileSync('teacher/javascript/exercises/refunds.mjs', '')

  const sources = { builtIn: join(release, 'examples/exercises'), from: 'teacher' }
  const project = ExerciseProject.create('user/course', 'javascript', sources)
  project.revealHint(project.exercises[0]!)
  project.setSolved(project.exercises[0]!, true)
}

/** Stores the loss that a search finds in the example, and a `--replay` value for every fault. */
async function writeReplays(): Promise<void> {
  const { FAULT_NAMES } = (await load('scenarios/chaos/simulation/fault-table.ts')) as typeof Faults
  const { formatReplay, parseReplay } = (await load(
    'scenarios/chaos/simulation/run-plan.ts',
  )) as typeof Plans

  copyFileSync(join(release, 'examples/simulation/billing.mts'), 'billing.mts')
  const search = ['--faults', 'app-kill', '--sample', '1', '--jobs', '1']
  const report = simulateBilling(releaseMain, search)
  copyFileSync('billing.mts', 'user/billing.mts')
  writeFileSync('user/simulation.json', JSON.stringify(report))

  const { plan, traceHash } = parseReplay(report.replay!.value)
  const values = FAULT_NAMES.map((name, at) => {
    const replay = { plan: { ...plan, faults: [{ name, at }, ...plan.faults] }, traceHash }
    return { value: formatReplay(replay), replay }
  })
  writeFileSync('user/replay-values.json', JSON.stringify(values))
}

/** Measures the service of the release's guide, with the kafkajs that `writeReplays` has copied. */
function writeServiceBaseline(): void {
  const page = readFileSync(join(release, 'docs/guides/benchmarking.md'), 'utf8')
  writeFileSync('user/invoicer.mjs', /```js invoicer\.mjs\n(.*?)```/s.exec(page)![1]!)

  const args = [releaseMain, ...SERVICE_BENCHMARK, '--json', '--', 'node', 'invoicer.mjs']
  const report = execFileSync(process.execPath, args, { cwd: 'user' })
  writeFileSync('user/service-baseline.json', report)
}
