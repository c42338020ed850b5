import {
  StreamsBuilder,
  TopologyTestDriver,
  type KStream,
  type Topology,
  type TopologyTestDriverOptions,
} from '../../../platform/streams/index.ts'

type Build = (input: KStream<string, string>) => { to(topic: string): void }

/** A topology from the topic "in" to the topic "out". */
export function streamTopology(build: Build): Topology {
  const builder = new StreamsBuilder()
  build(builder.stream('in')).to('out')
  return builder.build()
}

export function driveStream(build: Build, options: TopologyTestDriverOptions = {}) {
  const driver = new TopologyTestDriver(streamTopology(build), {
    initialWallClockMs: 0,
    ...options,
  })
  return { driver, input: driver.createInputTopic('in'), output: driver.createOutputTopic('out') }
}
