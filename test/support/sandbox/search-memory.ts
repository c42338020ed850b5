// Runs schedules of the service in the working directory, and prints how many runs are still in
// memory. It is a program of its own because `installSandbox` changes the process for good.
import { setImmediate } from 'node:timers/promises'
import { queryObjects } from 'node:v8'
import { SimulatedRun } from '../../../scenarios/chaos/simulation/run/simulated-run.ts'
import { SearchSession } from '../../../scenarios/chaos/simulation/search/session.ts'
import { subjectOf } from '../../../scenarios/chaos/simulation/subject.ts'
import { installSandbox } from '../../../scenarios/sandbox/host.ts'
import { CompiledService } from '../../../scenarios/sandbox/modules/program.ts'
import { assert } from '../../../src/base/assert.ts'

const SCHEDULES = 10

installSandbox()
const subject = subjectOf(JSON.parse(process.argv[2]!), 1)
const program = new CompiledService(subject.command)
const session = new SearchSession(subject, { program, registry: null, onEvent() {}, print() {} })

const lesson = await session.learn()
assert('sample' in lesson, `the service has no baseline: ${JSON.stringify(lesson)}`)

for (let at = 1; at <= SCHEDULES; at += 1) {
  const faults = [{ name: 'kill', at: 3 * at }] as const
  await session.run({ firstId: lesson.firstId, records: 1, faults })
}

await setImmediate()
console.log(queryObjects(SimulatedRun))
