// Runs the authorization matrix against Kafkette alone. `npm run conformance` checks the same rows
// against Apache Kafka, and compares whole responses.
import { expect, it, vi } from 'vitest'
import { kafketteDistribution } from '../../../fixture/launch/process/distribution.ts'
import { currentMain } from '../../../tools/build/current-main.ts'
import { planMatrix } from '../../../tools/conformance/authorization/plan.ts'
import { ROWS } from '../../../tools/conformance/authorization/rows/index.ts'
import {
  runMatrix,
  servedApis,
  uncoveredApis,
  violationsOf,
} from '../../../tools/conformance/authorization/run-matrix.ts'
import { SecuredCluster } from '../../../tools/conformance/authorization/secured-cluster.ts'

// One test runs the whole matrix.
vi.setConfig({ testTimeout: 180_000 })

it('every API allows exactly the users who have the ACLs that it needs', async () => {
  const plan = planMatrix(ROWS)
  await using cluster = await SecuredCluster.start(kafketteDistribution(currentMain()), plan.users)
  const served = await servedApis(cluster)
  expect(uncoveredApis(plan, served)).toEqual([])
  const results = await runMatrix(cluster, plan, served)
  expect(violationsOf(results)).toEqual([])
  const keys = new Set(results.map(({ testCase }) => testCase.row.key))
  expect(keys).toEqual(new Set([...served.broker.keys(), ...served.controller.keys()]))
})
