import {
  kafketteDistribution,
  type Distribution,
} from '../../../fixture/launch/process/distribution.ts'
import { currentMain } from '../../build/current-main.ts'
import type { Recording } from '../../recording.ts'
import type { ListenerName } from '../case.ts'
import type { FoundDifference } from '../comparison.ts'
import { differencesOf, type Difference } from '../differences.ts'
import type { Normal } from '../normal-form.ts'
import { KafkaResponses } from '../recordings.ts'
import { apiOf } from '../setup-steps.ts'
import type { ToleratedList } from '../tolerated.ts'
import { planMatrix, type MatrixPlan } from './plan.ts'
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

type ServedEntries = Readonly<Record<ListenerName, [key: number, version: number][]>>

/**
 * Runs the matrix on Kafkette, and on Apache Kafka unless `recording` has its responses. An empty
 * `keys` selects every API.
 */
export async function compareMatrix(
  requireKafka: () => Distribution,
  recording: Recording<Normal> | null,
  keys: ReadonlySet<number>,
  tolerated: ToleratedList,
): Promise<MatrixResult> {
  const plan = planMatrix(ROWS.filter(({ key }) => keys.size === 0 || keys.has(key)))
  if (plan.cases.length === 0) return { apis: [], differences: [], problems: [] }
  const record = () => runOnKafka(requireKafka(), plan)
  const theirs = new KafkaResponses(await (recording?.replay(record) ?? record()))
  const { broker, controller } = theirs.versions as ServedEntries
  await using ours = await SecuredCluster.start(kafketteDistribution(currentMain()), plan.users)
  const uncovered = keys.size === 0 ? uncoveredApis(plan, await servedApis(ours)) : []
  const served = { broker: new Map(broker), controller: new Map(controller) }
  const actual = await runMatrix(ours, plan, served)
  const compared = actual
    .filter(({ testCase }) => testCase.row.isBrokenInKafka !== true)
    .map((own) => {
      const result = { ...own, response: theirs.take(titleOf(own), own.testCase.number) }
      return { ...result, differences: differencesIn(result, own, tolerated) }
    })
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

async function runOnKafka(kafka: Distribution, plan: MatrixPlan): Promise<Record<string, Normal>> {
  await using cluster = await SecuredCluster.start(kafka, plan.users)
  const served = await servedApis(cluster)
  const cases = plan.cases.filter(({ row }) => row.isBrokenInKafka !== true)
  const theirs = new KafkaResponses()
  theirs.versions = { broker: [...served.broker], controller: [...served.controller] }
  for (const result of await runMatrix(cluster, { ...plan, cases }, served)) {
    theirs.add(titleOf(result), result.response, result.testCase.number)
  }
  return theirs.responses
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
