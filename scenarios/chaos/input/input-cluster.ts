import type { Cluster, ProduceOptions } from '../../../fixture/index.ts'
import { captureProduce, OWN_CLIENT_ID, withOwnApis } from '../../../fixture/internal.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { Producer, type Admin, type Properties } from '../../../src/client/index.ts'
import type { Item } from '../record-id.ts'
import type { RecordPosition } from '../report.ts'
import { HeldRecords } from '../watch/held-records.ts'
import type { InputRecord } from './input-records.ts'

/** What the feed needs from a real or a simulated cluster. Faults and evidence ignore its clients. */
export interface InputCluster {
  readonly admin: Pick<Admin, 'transactions' | 'request'>
  createProducer(properties: Properties): Producer
  encode(
    topic: string,
    records: readonly InputRecord[],
    schemas: ProduceOptions,
  ): Promise<readonly InputRecord[]>
  produce(topic: string, records: readonly InputRecord[]): Promise<readonly RecordPosition[]>
  read(topic: string, timeoutMs: number, isolation?: 'read_uncommitted'): Promise<readonly Item[]>
}

export function inputClusterOf(cluster: Cluster, signal: AbortSignal): InputCluster {
  return {
    admin: cluster.admin,
    createProducer: (properties) =>
      new Producer(
        { ...cluster.ownConnection, 'client.id': OWN_CLIENT_ID, ...properties },
        withOwnApis(realPorts()),
      ),
    encode: async (topic, records, schemas) => captureProduce(cluster, topic, records, schemas)(),
    produce: (topic, records) => cluster.produce(topic, records),
    read: (topic, timeoutMs, isolation) =>
      new HeldRecords(signal).read(cluster, topic, timeoutMs, isolation),
  }
}
