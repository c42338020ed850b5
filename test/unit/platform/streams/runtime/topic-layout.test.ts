import { expect, it } from 'vitest'
import { StreamsBuilder, Topology } from '../../../../../platform/streams/index.ts'
import { allTasks } from '../../../../../platform/streams/runtime/task-specs.ts'
import { layOutTopics } from '../../../../../platform/streams/runtime/topic-layout.ts'
import { planTopology } from '../../../../../platform/streams/topology/topology-plan.ts'
import { graphOf } from '../../../../../platform/streams/topology/topology.ts'

const concat = (left: string, right: string): string => left + right

function layOut(topology: Topology, counts: Record<string, number>) {
  return layOutTopics(planTopology(graphOf(topology), 'app'), new Map(Object.entries(counts)))
}

function internalTopics(builder: StreamsBuilder, counts: Record<string, number>) {
  return Object.fromEntries(layOut(builder.build(), counts).internalTopics)
}

it('gives a repartition topic the partitions of its writer, unless it has its own count', () => {
  const builder = new StreamsBuilder()
  builder
    .stream(['a', 'b'])
    .repartition({ name: 'first' })
    .repartition({ name: 'second', numberOfPartitions: 2 })
    .repartition({ name: 'third' })
    .groupByKey()
    .count({ materialized: 'counts' })
  expect(internalTopics(builder, { a: 3, b: 5 })).toEqual({
    'app-first-repartition': 5,
    'app-second-repartition': 2,
    'app-third-repartition': 2,
    'app-counts-changelog': 2,
  })
})

it('gives a repartition topic the partitions of the topic that it is joined with', () => {
  const builder = new StreamsBuilder()
  const users = builder.table('users', { materialized: 'users' })
  builder.stream('clicks').repartition({ name: 'byUser' }).join(users, concat)
  expect(internalTopics(builder, { clicks: 8, users: 3 })).toEqual({
    'app-byUser-repartition': 3,
    'app-users-changelog': 3,
  })
})

it('names every topic of a join that is not co-partitioned', () => {
  const builder = new StreamsBuilder()
  builder
    .stream('clicks')
    .repartition({ name: 'fixed', numberOfPartitions: 1 })
    .join(builder.table('users'), concat)
  expect(() => internalTopics(builder, { clicks: 3, users: 3 })).toThrow(
    'co-partitioned, but "app-fixed-repartition" has 1 partition and "users" has 3 partitions',
  )
})

it('feeds the first tasks from a topic with fewer partitions', () => {
  const layout = layOut(new Topology().addSource('source', /a|b/), { a: 2, b: 1, ab: 9 })
  const tasks = allTasks(layout).map(({ id, partitions }) => [id, partitions.map((p) => p.topic)])
  expect(tasks).toEqual([
    ['0_0', ['a', 'b']],
    ['0_1', ['a']],
  ])
})

it("keeps patterns off the application's own topics, and rejects overlapping ones", () => {
  const builder = new StreamsBuilder()
  builder.stream(/.*/).groupByKey().count({ materialized: 'counts' })
  expect(internalTopics(builder, { a: 1, 'app-counts-changelog': 4 })).toEqual({
    'app-counts-changelog': 1,
  })
  const overlapping = new Topology().addSource('first', /a.*/).addSource('second', /.*b/)
  expect(() => layOut(overlapping, { ab: 1 })).toThrow('both "first" and "second"')
})
