import type {
  Claim,
  PreviewContext,
  PreviewRecord,
  SourceRecord,
  SourceTaskContext,
} from '../../../connect/api/index.ts'
import { Notifications } from '../signals/notifications.ts'
import { ChangeEmitter } from './change-emitter.ts'
import { transactionTopic } from './names.ts'
import type { CaptureValues } from './shared-settings.ts'

const FIXED_ID = '00000000-0000-0000-0000-000000000000'
const KINDS: Readonly<Record<string, Pick<PreviewRecord, 'disabledBy' | 'isRare'>>> = {
  'snapshot read': { disabledBy: 'snapshot.mode=no_data' },
  tombstone: { disabledBy: 'tombstones.on.delete=false' },
  truncate: { disabledBy: 'skipped.operations=t', isRare: true },
  heartbeat: { disabledBy: 'heartbeat.interval.ms=0' },
  notification: { disabledBy: 'notification.enabled.channels=log' },
  'schema change': { disabledBy: 'include.schema.changes=false' },
  'transaction metadata': { disabledBy: 'provide.transaction.metadata=false' },
  'logical decoding message': { disabledBy: 'message.prefix.exclude.list=.*', isRare: true },
  'key change': { isRare: true },
}

/** Replaces the worker in a preview, and labels the records that a task's emitter queues. */
export class PreviewRecorder {
  readonly context: SourceTaskContext & PreviewContext
  readonly emitter: ChangeEmitter
  /** The time on the context's clock. */
  timestampMs = 0
  readonly #values: CaptureValues

  constructor(connector: string, values: CaptureValues, context: PreviewContext) {
    this.#values = values
    this.context = {
      ...context,
      task: 0,
      signal: new AbortController().signal,
      transactions: null,
      nowMs: () => this.timestampMs,
      sleep: () => Promise.resolve(),
      offset: () => null,
    }
    this.emitter = new ChangeEmitter(connector, values, this.context, () => FIXED_ID)
  }

  /** Sets the clock, and discards the records that a failed sample left in the queue. */
  restart(timestampMs: number): void {
    this.timestampMs = timestampMs
    this.emitter.reset()
    this.take('discarded')
  }

  /** Empties the queue. Its records are of this kind, except for tombstones and transaction metadata. */
  take(kind: string): PreviewRecord[] {
    const { queue } = this.emitter
    const records: SourceRecord[] = []
    while (!queue.isEmpty) records.push(...(queue.take() ?? []))

    return records.map((record) => {
      const ownKind = this.#kindOf(record) ?? kind
      return { kind: ownKind, record, ...KINDS[ownKind] }
    })
  }

  /** A heartbeat and a notification, if they are enabled. A heartbeat needs an earlier change. */
  takeAuxiliary(): PreviewRecord[] {
    this.emitter.heartbeat()
    const heartbeats = this.take('heartbeat')

    new Notifications(this.#values, this.emitter, this.context).initial('COMPLETED')
    return [...heartbeats, ...this.take('notification')]
  }

  #kindOf({ topic, value }: SourceRecord): string | null {
    if (value === null) return 'tombstone'
    return topic === transactionTopic(this.#values) ? 'transaction metadata' : null
  }
}

export function topicPrefixClaim(values: CaptureValues): Claim {
  return {
    resource: `the topic prefix ${values['topic.prefix']}`,
    setting: 'topic.prefix',
    harm: 'doubtful',
    consequence:
      'the connectors can write to the same topics, and the names of their metrics collide',
  }
}
