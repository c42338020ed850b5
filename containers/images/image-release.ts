// Finds the Kafka release in an image, from its name and tag.
import {
  DEFAULT_RELEASE,
  findRelease,
  RELEASE_NAMES,
  type ReleaseName,
} from '../../fixture/internal.ts'
import { present } from '../../src/base/assert.ts'
import { namedBrokerImage, type BrokerImage } from './identify.ts'
import type { Note, ReleaseChoice } from './service.ts'

const OLDEST_RELEASE = present(RELEASE_NAMES[0], 'the oldest release')
/** The image is no longer maintained, so `latest` does not move. */
const LAST_WURSTMEISTER_RELEASE = '2.8'

/** Strimzi's tags, such as `0.45.0-kafka-3.9.0`, say which of their numbers is Kafka's. */
const LABELLED_VERSION = /(?:^|-)kafka-(\d+(?:\.\d+){1,2})/
/** The rest of a tag names a build, an operating system or an architecture. */
const LEADING_VERSION = /^v?(\d+(?:\.\d+){0,2})(?![\da-z])/
const SCALA_PREFIX = /^2\.1\d-(?=\d)/

/** The Kafka release of each Debezium series. A patch release that differs has its own entry. */
const DEBEZIUM_VERSIONS: Readonly<Record<string, string>> = {
  '0.9.0': '0.1 0.2',
  '0.10.0': '0.3',
  '0.10.1': '0.4',
  '0.10.2': '0.5',
  '0.11.0': '0.6',
  '1.0': '0.7',
  '1.1': '0.8',
  '2.1': '0.9.0 0.9.1 0.9.2 0.9.3 0.9.4',
  '2.2': '0.9',
  '2.3': '0.10',
  '2.4': '1.0 1.1',
  '2.5': '1.2',
  '2.6': '1.3 1.4',
  '2.7': '1.5 1.6',
  '2.8': '1.7',
  '3.0': '1.8',
  '3.1': '1.9.0 1.9.1 1.9.2 1.9.3 1.9.4',
  '3.2': '1.9',
  '3.3': '2.0 2.1',
  '3.4': '2.2 2.3',
  '3.5': '2.4',
  '3.6': '2.5',
  '3.7': '2.6 2.7',
  '3.8': '3.0.0 3.0.1',
  '3.9': '3.0 3.1',
  '4.0': '3.2',
  '4.1': '3.3 3.4 3.5.0',
  '4.2': '3.5',
  '4.3': '3.6',
}

/** Returns the default release, with the reason, if the image does not identify one. */
export function releaseOfImage(
  image: string | null,
  family: BrokerImage | null = namedBrokerImage(image),
): ReleaseChoice {
  const [name = '', digest] = (image ?? '').trim().toLowerCase().split('@')
  const tag = /:([^:/]+)$/.exec(name)?.[1]

  const labelled = LABELLED_VERSION.exec(tag ?? '')?.[1]
  if (labelled !== undefined) return fromKafkaVersion(labelled)

  if (family === null) return useDefault("the image's version numbering is unknown")
  if (family === 'redpanda') return useDefault('Redpanda corresponds to no Kafka release')
  if (tag === undefined && digest !== undefined) return useDefault('a digest names no version')
  return fromTag(family, tag ?? 'latest')
}

export function describeRelease({ name, reason, level }: ReleaseChoice): Note {
  return { level, text: `running as Kafka ${name}, because ${reason}` }
}

function fromTag(family: BrokerImage, tag: string): ReleaseChoice {
  if (family === 'wurstmeister' && tag === 'latest') {
    return use(LAST_WURSTMEISTER_RELEASE, "wurstmeister's last image contains that release")
  }

  const version = LEADING_VERSION.exec(tag.replace(SCALA_PREFIX, ''))?.[1]
  if (version === undefined) return useDefault(`the tag "${tag}" names no version`)
  if (family === 'debezium') return fromDebeziumVersion(version)
  if (family === 'confluent' || family === 'confluent-local') return fromConfluentVersion(version)
  return fromKafkaVersion(version)
}

function fromKafkaVersion(version: string): ReleaseChoice {
  const release = findRelease(version, 'apache')
  if (release !== null) return use(release, `the image's tag names Kafka ${version}`)

  const last = RELEASE_NAMES.findLast((name) => name.startsWith(`${version}.`))
  if (last !== undefined) return use(last, `the image's tag names the latest Kafka ${version}.x`)

  return useNearest(`Kafka ${version}`, version.startsWith('0.'))
}

function fromConfluentVersion(version: string): ReleaseChoice {
  const product = `Confluent Platform ${version}`
  const release = findRelease(version, 'confluent')

  return release === null
    ? useNearest(product, /^3\.[01]\b/.test(version))
    : use(release, `${product} contains that release`)
}

function fromDebeziumVersion(version: string): ReleaseChoice {
  const find = (wanted: string): string | undefined =>
    Object.entries(DEBEZIUM_VERSIONS).find(([, all]) => all.split(' ').includes(wanted))?.[0]
  const kafka = find(version) ?? find(version.split('.', 2).join('.'))
  const release = findRelease(kafka ?? '', 'apache')

  return release === null
    ? useNearest(`Debezium ${version}`, kafka !== undefined)
    : use(release, `Debezium ${version} contains that release`)
}

function use(name: ReleaseName, reason: string, level: Note['level'] = 'info'): ReleaseChoice {
  return { name, reason, level }
}

function useDefault(reason: string): ReleaseChoice {
  return use(DEFAULT_RELEASE, reason)
}

function useNearest(product: string, isTooOld: boolean): ReleaseChoice {
  return isTooOld
    ? use(OLDEST_RELEASE, `${product} is older than every supported release`, 'warning')
    : use(DEFAULT_RELEASE, `${product} is not a known version`, 'warning')
}
