// Runs every command line in cases.ts with our tools against an Apache Kafka cluster, and compares
// the output and exit codes with those of Apache Kafka's tools, which are recorded on another
// cluster. Run with `npm run compare:cli`. KAFKETTE_TOOL=topics,configs selects tools.
// @module-tag core
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { LagMonitor } from '../../../platform/monitor/index.ts'
import { Recording, type Responses } from '../../../tools/recording.ts'
import { eventually } from '../../support/eventually.ts'
import { ADMIN_TOOLS } from '../../support/process/admin-tools.ts'
import type { ToolOutcome } from '../../support/process/tool-run.ts'
import { CASES, isLive } from './cases.ts'
import { findKafka } from '../find-kafka.ts'
import { isWanted, KafkaTools, type ToolName } from './kafka-tools.ts'
import { PreparedCluster, RECORDS } from './prepared-cluster.ts'

const runtime = await findKafka()
const tools = (Object.keys(CASES) as ToolName[]).filter(isWanted)
const recording = new Recording<ToolOutcome>({
  name: 'cli-tools',
  command: 'npm run compare:cli',
  sources: [
    'test/comparison/cli/{acl-cases,cases,live-groups,normalize-output,prepared-cluster}.ts',
    'test/comparison/cli/ToolRunner.java',
  ],
})
let recorded: Responses<ToolOutcome>
let cluster: PreparedCluster
let kafkaTools: KafkaTools

/** A line can occur several times, with different results. */
function titleOf(tool: ToolName, index: number): string {
  const line = CASES[tool][index]!
  const count = CASES[tool].slice(0, index + 1).filter((each) => each === line).length
  return `${tool} ${line}${count === 1 ? '' : ` #${count}`}`
}

async function runKafkaTools(): Promise<Responses<ToolOutcome>> {
  await using own = await PreparedCluster.start(runtime!)
  const outcomes: Record<string, ToolOutcome> = {}
  for (const tool of tools) {
    for (const [index, line] of CASES[tool].entries()) {
      if (isLive(tool, line)) continue
      const outcome = await own.run(tool, line, (words) => kafkaTools.run(tool, words))
      outcomes[titleOf(tool, index)] = outcome
    }
  }
  return outcomes
}

describe.skipIf(runtime === null || tools.length === 0)(
  'the command-line tools beside those of Apache Kafka',
  () => {
    beforeAll(async () => {
      await using stack = new AsyncDisposableStack()
      kafkaTools = stack.use(new KafkaTools(runtime!))
      // Listings show what earlier tools have created, so the recording fits only a complete run.
      const isComplete = tools.length === Object.keys(CASES).length
      recorded = await (isComplete ? recording.replay(runKafkaTools) : runKafkaTools())
      cluster = stack.use(await PreparedCluster.start(runtime!))
      const owned = stack.move()
      return () => owned.disposeAsync()
    })

    it('lag-monitor finds the lag and the owners of classic and KIP-848 groups', async () => {
      const monitor = new LagMonitor({ 'bootstrap.servers': cluster.bootstrapServers }, realPorts())
      onTestFinished(() => monitor.close())
      monitor.start()
      await eventually(() => expect(monitor.isReady).toBe(true))
      const owners = (group: string) =>
        monitor.status(group)?.partitions.map(({ owner, client_id }) => `${client_id}${owner}`)
      expect(owners('classic')?.sort()).toEqual(['one/127.0.0.1', 'two/127.0.0.1'])
      expect(owners('modern')).toEqual(['three/127.0.0.1', 'three/127.0.0.1'])
      expect(monitor.status('empty-own')).toMatchObject({ totallag: RECORDS - 1 })
      expect(monitor.groups()).not.toContain('shared')
    })

    describe.each(tools)('%s', (tool) => {
      it.each([...CASES[tool].entries()])('%i: %s', async (index, line) => {
        const kafka = isLive(tool, line)
          ? await cluster.run(tool, line, (words) => kafkaTools.run(tool, words))
          : recorded[titleOf(tool, index)]
        expect(await cluster.run(tool, line, ADMIN_TOOLS[tool])).toEqual(kafka)
      })
    })
  },
)
