import type { MetadataImage } from '../../../broker/metadata/image.ts'

/** A canonical dump, without the registration offsets that snapshots do not preserve. */
export function dumpOfImage(image: MetadataImage): string {
  const lines: string[] = []
  for (const { registrationOffset: _, ...broker } of image.brokers.values()) {
    lines.push(JSON.stringify(broker))
  }
  for (const controller of image.controllers.values()) lines.push(JSON.stringify(controller))
  for (const topic of image.topicsById.values()) {
    const configs = [...image.topicConfig(topic.name)].map(([name, value]) => `${name}=${value}`)
    lines.push(`${topic.name} ${topic.id} ${configs.sort().join()}`)
    for (const state of topic.partitions.values()) lines.push(JSON.stringify(state))
  }
  const features = [...image.features].map(([name, level]) => `${name}=${level}`)
  lines.push(`${features.sort().join()} ${image.nextProducerId}`)
  return lines.sort().join('\n')
}

/** Describes the first difference, or returns null. */
export function imageDifference(own: string, expected: string): string | null {
  if (own === expected) return null
  const theirs = new Set(expected.split('\n'))
  const odd = own.split('\n').find((line) => !theirs.has(line))
  return odd === undefined
    ? 'an entry is missing from the image'
    : `${odd} does not match the committed records`
}
