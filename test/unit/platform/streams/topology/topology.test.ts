import { inspect } from 'node:util'
import { describe, expect, it } from 'vitest'
import { Stores, Topology, TopologyTestDriver } from '../../../../../platform/streams/index.ts'

const idle = () => ({ process() {} })
const source = () => new Topology().addSource('source', 'in')

function sample() {
  return new Topology()
    .addSource('orders', ['orders', 'returns'])
    .addProcessor('count', idle, 'orders')
    .addSink('totals', 'totals', 'count')
    .addGlobalStore(Stores.keyValue('rates'), { topic: 'rates', processor: idle })
    .addSource('logs', /log-\d+/)
    .addProcessor('drop', idle, 'logs')
    .addStateStore(Stores.keyValue('counts'), 'count')
}

describe('describe()', () => {
  it("prints Java's format", () => {
    const text = `Topologies:
   Sub-topology: 0
    Source: orders (topics: [orders, returns])
      --> count
    Processor: count (stores: [counts])
      --> totals
      <-- orders
    Sink: totals (topic: totals)
      <-- count

  Sub-topology: 1 for global store (will not generate tasks)
    Source: rates-source (topics: [rates])
      --> rates-processor
    Processor: rates-processor (stores: [rates])
      --> none
      <-- rates-source
  Sub-topology: 2
    Source: logs (topics: log-\\d+)
      --> drop
    Processor: drop (stores: [])
      --> none
      <-- logs

`
    expect(String(sample().describe())).toBe(text)
    expect(inspect(sample().describe())).toBe(text)
  })

  it('puts processors that share a store into one sub-topology', () => {
    const topology = sample().connectProcessorAndStateStores('drop', 'counts')
    const names = topology.describe().subtopologies.map(({ nodes }) => nodes.map((n) => n.name))
    expect(names).toEqual([
      ['orders', 'count', 'logs', 'drop', 'totals'],
      ['rates-source', 'rates-processor'],
    ])
  })

  it('draws a topic between two sub-topologies once, and keeps names as text', () => {
    const topology = source()
      .addProcessor('a "b"] --> <c>', idle, 'source')
      .addStateStore(Stores.keyValue('counts'), 'a "b"] --> <c>')
      .addSink('end', 'middle', 'a "b"] --> <c>')
      .addSource('again', 'middle')
    expect(topology.describe().toMermaid()).toBe(`flowchart TD
  topic1[["in"]]
  topic5[["middle"]]
  subgraph subtopology0["Sub-topology 0"]
    node0("source")
    node2("a #34;b#34;#93; --#62; #60;c#62;")
    store3[("counts")]
    node4("end")
  end
  subgraph subtopology1["Sub-topology 1"]
    node6("again")
  end
  topic1 --> node0
  node0 --> node2
  node2 -.- store3
  node2 --> node4
  node4 --> topic5
  topic5 --> node6
`)
  })
})

it.each([
  [() => source().addSource('source', 'b'), 'already has a node named "source"'],
  [() => source().addSource('b', 'in'), 'Sources "source" and "b" both read "in"'],
  [() => source().addSource('b', /i./), 'Sources "source" and "b" both read "in"'],
  [() => new Topology().addSource('a', /x.*/).addSource('b', /x.*/), 'both read "x.*"'],
  [() => source().addSource('b', []), 'needs at least one topic'],
  [() => source().addSource('b', 'a b'), 'Invalid topic name "a b"'],
  [() => source().addSource('b', 'b', { valueSerd: 1 } as never), 'did you mean "valueSerde"'],
  [() => source().addSource('b', 'b', { offsetReset: 'first' as never }), 'not "first"'],
  [() => source().addProcessor('p', idle), 'needs at least one parent'],
  [() => source().addProcessor('p', idle, 'sorce'), 'did you mean "source"'],
  [() => source().addProcessor('p', idle() as never, 'source'), 'needs a function that creates'],
  [() => source().addSink('s', 'out', 'source').addProcessor('p', idle, 's'), 'is a sink'],
  [() => source().addStateStore(Stores.keyValue('s'), 'source'), '"source" is not a processor'],
  [() => sample().addStateStore(Stores.keyValue('counts')), 'different store named "counts"'],
  [() => sample().connectProcessorAndStateStores('drop', 'count'), 'did you mean "counts"'],
  [() => sample().connectProcessorAndStateStores('drop', 'rates'), 'is global'],
  [() => source().addStateStore('counts' as never), 'created with Stores'],
  [() => new TopologyTestDriver(new Topology()), 'has no source'],
  [() => new TopologyTestDriver({} as never), 'StreamsBuilder.build()'],
  [() => new TopologyTestDriver(source(), { applicationId: '../x' }), 'Invalid application ID'],
  [
    () => new TopologyTestDriver(sample(), { applicationId: 'a'.repeat(240) }),
    'Invalid internal topic name',
  ],
])('rejects a mistake with a clear message: %#', (build, message) => {
  expect(build).toThrow(message)
})
