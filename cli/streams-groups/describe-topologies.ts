import {
  TopologyNodeType,
  type Admin,
  type StoredTopology,
  type TopologyDescription,
  type TopologyDescriptionNode as Node,
} from '../../src/client/index.ts'
import { selectedGroupIds } from '../groups/find-groups.ts'
import { printGroupError } from '../groups/group-action.ts'
import { javaList } from '../java-values.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'

/** Prints each group's topology in the format of `Topology.describe`. Returns 1 if one is missing. */
export async function describeTopologies(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<number> {
  let code = 0
  for (const groupId of await selectedGroupIds(admin, 'streams', options)) {
    const stored = await admin.streamsGroups.topology(groupId)
    if (stored.status === 'available') {
      for (const line of topologyLines(stored.description)) io.out(line)
      continue
    }
    printGroupError(problemOf(stored.status, groupId), io)
    code = 1
  }
  return code
}

function problemOf(status: StoredTopology['status'], groupId: string): string {
  return status === 'not-stored'
    ? `No topology description is stored for streams group '${groupId}'.`
    : `The broker failed to fetch the topology description for streams group '${groupId}'. See the broker logs for details.`
}

function topologyLines({ subtopologies, globalStores }: TopologyDescription): readonly string[] {
  const sections = [
    ...subtopologies.map(({ subtopologyId, nodes }) => ({ title: subtopologyId, nodes })),
    ...globalStores.map(({ source, processor }, index) => ({
      title: `${subtopologies.length + index} for global store (will not generate tasks)`,
      nodes: [source, processor],
    })),
  ]
  const lines = sections.flatMap(({ title, nodes }) => [
    `   Sub-topology: ${title}`,
    ...nodes.flatMap((node) => nodeLines(node, nodes)),
    '',
  ])
  return ['Topologies:', ...lines, '']
}

function nodeLines(node: Node, nodes: readonly Node[]): readonly string[] {
  const { name, sourceTopics, stores, sinkTopic } = node
  const predecessors = nodes.filter(({ successors }) => successors.includes(name))
  const to = `      --> ${namesText(node.successors)}`
  const from = `      <-- ${namesText(predecessors.map((each) => each.name))}`

  switch (node.nodeType) {
    case TopologyNodeType.SOURCE:
      return [`    Source: ${name} (topics: ${javaList(sourceTopics.toSorted())})`, to]
    case TopologyNodeType.PROCESSOR:
      return [`    Processor: ${name} (stores: ${javaList(stores.toSorted())})`, to, from]
    default:
      return [`    Sink: ${name} (topic: ${sinkTopic})`, from]
  }
}

function namesText(names: readonly string[]): string {
  return names.length === 0 ? 'none' : names.toSorted().join(', ')
}
