import type { NodeView } from '../../../broker/index.ts'
import type { MetadataImage } from '../../../broker/metadata/image.ts'
import { dumpOfImage, imageDifference } from './image-dump.ts'
import type { MetadataWatch } from './metadata-watch.ts'
import type { StateCheck } from './state-check.ts'

/**
 * A node applies only committed metadata, in increasing order within an incarnation. Its image
 * equals a replay of the committed records up to the same offset.
 */
export class MetadataImagesCheck implements StateCheck {
  readonly #metadata: MetadataWatch
  readonly #applied = new Map<number, number>()
  readonly #compared = new Map<number, number>()
  #dumpOffset = -1
  #dump = ''

  constructor(metadata: MetadataWatch) {
    this.#metadata = metadata
  }

  onStart(node: NodeView): void {
    this.#applied.set(node.nodeId, node.image.lastOffset)
    this.#compared.delete(node.nodeId)
  }

  afterNode(node: NodeView): void {
    const { nodeId } = node
    const now = node.image.lastOffset
    const before = this.#applied.get(nodeId) ?? -1
    if (now === before) return
    this.#applied.set(nodeId, now)
    const { report, committedEnd } = this.#metadata
    if (!this.#metadata.isWithinBudget) return
    report.evaluated('metadata-applied-in-order')
    if (now < before) {
      report.violated(
        'metadata-applied-in-order',
        `node ${nodeId} went from metadata offset ${before} back to ${now}`,
      )
    }
    if (now >= committedEnd) {
      report.violated(
        'metadata-applied-in-order',
        `node ${nodeId} applied ${now}, but the committed end offset is ${committedEnd}`,
      )
    }
  }

  atBarrier(): void {
    const { report, state, image } = this.#metadata
    if (!this.#metadata.isWithinBudget || image.isInTransaction) return
    for (const node of state.nodes.values()) {
      const offset = node.image.lastOffset
      if (offset < 0 || offset !== image.lastOffset) continue
      if (this.#compared.get(node.nodeId) === offset) continue
      this.#compared.set(node.nodeId, offset)
      report.evaluated('metadata-agreement')
      const difference = imageDifference(dumpOfImage(node.image), this.#expected(image))
      if (difference === null) continue
      report.violated(
        'metadata-agreement',
        `node ${node.nodeId} at offset ${offset}: ${difference}`,
      )
    }
  }

  #expected(image: MetadataImage): string {
    if (this.#dumpOffset !== image.lastOffset) {
      this.#dumpOffset = image.lastOffset
      this.#dump = dumpOfImage(image)
    }
    return this.#dump
  }
}
