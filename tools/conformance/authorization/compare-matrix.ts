import { kafketteDistribution, type Distribution } from '../../../launch/process/distribution.ts'
import type { FoundDifference } from '../comparison.ts'
import { differencesOf, type Difference } from '../differences.ts'
import { apiOf } from '../setup-steps.ts'
import type { ToleratedList } from '../tolerated.ts'
import { planMatrix } from './plan.ts'
import { ROWS } from './rows/index.ts'
import {
  runMatrix,
  servedApis,
  titleOf,
  uncoveredApis,
  violationsOf,
  type CaseResult,
} from './run-matrix.ts'
import { SecuredCluster } from './secured-cluster.ts'

export interface MatrixApi {
  readonly key: number
  readonly api: string
  readonly cases: number
  /** The cases in which Apache Kafka denied or filtered something. */
  readonly denied: number
  readonly different: number
}

export interface MatrixResult {
  readonly apis: readonly MatrixApi[]
  readonly differences: readonly FoundDifference[]
  /** APIs without a row, and responses that contradict their row. */
  readonly problems: readonly string[]
}

/** Runs the matrix on both implementations. An empty `keys` selects every API. */
export async function compareMatrix(
  kafka: Distribution,
  keys: ReadonlySet<number>,
  tolerated: ToleratedList,
): Promise<MatrixResult> {
  const plan = planMatrix(ROWS.filter(({ key }) => keys.size === 0 || keys.has(key)))
  if (plan.cases.length === 0) return { apis: [], differences: [], problems: [] }
  await using ours = await SecuredCluster.start(kafketteDistribution(), plan.users)
  await using theirs = await SecuredCluster.start(kafka, plan.users)
  const served = await servedApis(theirs)
  const uncovered = keys.size === 0 ? uncoveredApis(plan, await servedApis(ours)) : []
  const cases = plan.cases.filter(({ row }) => row.isBrokenInKafka !== true)
  const [expected, actual] = await Promise.all([
    runMatrix(theirs, { ...plan, cases }, served),
    runMatrix(ours, plan, served),
  ])
  const ourResults = new Map(actual.map((result) => [result.testCase, result]))
  const compared = expected.map((result) => ({
    ...result,
    differences: differencesIn(result, ourResults.get(result.testCase)!, tolerated),
  }))
  const apiKeys = new Set(compared.map(({ testCase }) => testCase.row.key))
  const apis = [...apiKeys].map((key) => {
    const own = compared.filter(({ testCase }) => testCase.row.key === key)
    return {
      key,
      api: apiOf(key).name,
      cases: own.length,
      denied: own.filter(isDenied).length,
      different: own.filter(({ differences }) => differences.length > 0).length,
    }
  })
  return {
    apis: apis.sort((a, b) => a.key - b.key),
    differences: compared.flatMap(({ differences }) => differences),
    problems: [
      ...uncovered.map((api) => `${api} has no row`),
      ...violationsOf(compared).map((line) => `on Apache Kafka, ${line}`),
      ...violationsOf(actual).map((line) => `on Kafkette, ${line}`),
    ],
  }
}

/** An entry of tolerated.json never excuses a difference that mentions authorization. */
function differencesIn(
  kafka: CaseResult,
  ours: CaseResult,
  tolerated: ToleratedList,
): readonly FoundDifference[] {
  const { key, name } = kafka.testCase.row
  const isTolerated = (difference: Difference): boolean =>
    !/authoriz/i.test(JSON.stringify(difference)) &&
    tolerated.find(apiOf(key).name, kafka.version, name, difference) !== null
  return differencesOf(kafka.response, ours.response)
    .filter((difference) => !isTolerated(difference))
    .map((difference) => ({ ...difference, case: titleOf(kafka), tolerated: null }))
}

function isDenied({ testCase: { row, isAllowed } }: CaseResult): boolean {
  return !isAllowed || ('denials' in row && row.denials > 0)
}
