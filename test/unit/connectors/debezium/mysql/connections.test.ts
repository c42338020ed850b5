import { EventEmitter } from 'node:events'
import type { Connection as DriverConnection } from 'mysql2/promise'
import { expect, it } from 'vitest'
import type { RecordQueue } from '../../../../../connectors/debezium/common/record-queue.ts'
import { MysqlRawConnection } from '../../../../../connectors/debezium/mysql/connections.ts'

it('drops the rows that the driver had buffered when the connection closed', async () => {
  const [stream, query] = [new EventEmitter(), new EventEmitter()]
  const core = Object.assign(new EventEmitter(), { stream, query: () => query })
  const connection = new MysqlRawConnection({ connection: core } as unknown as DriverConnection)
  const rows: unknown[] = []
  const streamed = connection.stream('SELECT 1', { isFull: false } as RecordQueue, {
    onColumns: () => undefined,
    onRow: (row) => void rows.push(row),
  })

  query.emit('result', ['early'])
  stream.emit('close')
  await expect(streamed).rejects.toThrow('closed the connection')
  query.emit('result', ['late'])

  expect(rows).toEqual([['early']])
})
