import { Release, RELEASE_SETTING } from '../../broker/index.ts'
import { kafkaVersion } from '../../fixture/launch/apache-kafka/jars.ts'
import type { Properties } from '../../fixture/launch/process/properties.ts'
import type { ListenerName } from './case.ts'

/** A version of Apache Kafka, and the release of Kafkette that is compared with it. */
export interface Baseline {
  /** The value for `--release`, and for `releases` in tolerated.json. */
  readonly name: string
  readonly kafkaVersion: string
  readonly release: Release
  /** The settings that select the release in Kafkette. */
  readonly properties: Properties
  readonly listeners: readonly ListenerName[]
}

export const DEFAULT_BASELINE: Baseline = {
  name: 'default',
  kafkaVersion: kafkaVersion(),
  release: Release.of(null),
  properties: {},
  listeners: ['broker', 'controller'],
}

export const BASELINES: readonly Baseline[] = [
  DEFAULT_BASELINE,
  older('4.3.1'),
  older('3.9.1'),
  older('2.8.2'),
]

/** Controller listeners are not compared, because they keep the default release's versions. */
function older(version: string): Baseline {
  const release = Release.of(version)
  const properties = { [RELEASE_SETTING]: release.name }
  return { name: release.name, kafkaVersion: version, release, properties, listeners: ['broker'] }
}
