import type { BrokerId } from '../../src/base/ids.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import { ELIGIBLE_LEADER_REPLICAS_VERSION } from '../metadata/features.ts'
import type { PartitionState } from '../metadata/partition-state.ts'
import type { ControlContext } from './control-context.ts'

export const MIN_ISR = 'min.insync.replicas'

/**
 * Eligible leader replicas (ELR, KIP-966). The high watermark cannot advance while the ISR is
 * smaller than min.insync.replicas. A replica that leaves the ISR during that time therefore has
 * every committed record, and can safely be elected if the ISR becomes empty.
 */
export function isElrEnabled({ image }: Pick<ControlContext, 'image'>): boolean {
  return (image.features.get(ELIGIBLE_LEADER_REPLICAS_VERSION) ?? 0) > 0
}

/** The effective min.insync.replicas, below which the ELR fills; null if ELR is disabled. */
export function elrMinIsr(
  context: ControlContext,
  { topic, replicas }: Pick<PartitionState, 'topic' | 'replicas'>,
): number | null {
  if (!isElrEnabled(context)) return null
  const { configs } = context.image
  const text =
    configs.of(ResourceType.TOPIC, topic).get(MIN_ISR) ??
    configs.of(ResourceType.BROKER, '').get(MIN_ISR)
  const minIsr = text === undefined ? context.config.int(MIN_ISR) : Number(text)
  return Math.min(minIsr, replicas.length)
}

/** The sorted ELR for `targetIsr`. A replica that shut down uncleanly may have lost data. */
export function eligibleReplicas(
  { elr, isr }: Pick<PartitionState, 'elr' | 'isr'>,
  targetIsr: readonly BrokerId[],
  minIsr: number | null,
  unclean: BrokerId | null,
): readonly BrokerId[] {
  if (minIsr === null || targetIsr.length >= minIsr) return []
  return [...new Set([...elr, ...isr])]
    .filter((id) => !targetIsr.includes(id) && id !== unclean)
    .sort((a, b) => a - b)
}

/**
 * The records that accompany enabling ELR. All brokers must agree on min.insync.replicas, so it is
 * set at the cluster level and removed from individual brokers.
 */
export function elrSafetyRecords({ image, config }: ControlContext): readonly MetadataRecord[] {
  const { BROKER } = ResourceType
  const record = (resourceName: string, value: string | null): MetadataRecord =>
    metadataRecord('ConfigRecord', {
      resourceType: BROKER,
      resourceName,
      name: MIN_ISR,
      value,
    })
  const own = [...image.configs.resources()].filter(
    ({ resourceType, resourceName }) =>
      resourceType === BROKER &&
      resourceName !== '' &&
      image.configs.of(BROKER, resourceName).has(MIN_ISR),
  )
  const isSet = image.configs.of(BROKER, '').has(MIN_ISR)
  return [
    ...(isSet ? [] : [record('', String(config.int(MIN_ISR)))]),
    ...own.map(({ resourceName }) => record(resourceName, null)),
  ]
}
