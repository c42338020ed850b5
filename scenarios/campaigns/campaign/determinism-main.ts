// One process of the determinism check. The compile cache stays off so that processes differ more.
import { present } from '../../../src/base/assert.ts'
import type { DeterminismTask } from './determinism.ts'
import { traceSeed, type SeedTrace } from './run-seed.ts'

const { swarm, seeds, rows } = JSON.parse(present(process.argv[2], 'a task')) as DeterminismTask
const traces: SeedTrace[] = []
for (const [index, seed] of seeds.entries()) {
  traces.push(await traceSeed(seed, swarm, index === seeds.length - 1 ? rows : undefined))
}
process.stdout.write(JSON.stringify(traces))
