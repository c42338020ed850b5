// Recovers partition files that Apache Kafka wrote, and compares reads with the original bytes and
// with the output of kafka-dump-log.sh.
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { appendOk, batch, diskWith, openLog, readAll } from '../../../support/broker/log-world.ts'

interface Vectors {
  readonly files: Readonly<Record<string, string>>
  readonly runs: readonly { readonly args: readonly string[]; readonly stdout: string }[]
}

const { files, runs } = JSON.parse(
  readFileSync(new URL('../../../vectors/dump-log/apache-4.3.1.json', import.meta.url), 'utf8'),
) as Vectors
const SEGMENT = `${'0'.repeat(20)}.log`

function filesIn(folder: string): Map<string, Buffer> {
  return new Map(
    Object.entries(files)
      .filter(([path]) => path.startsWith(folder))
      .map(([path, text]) => [path.slice(folder.length), Buffer.from(text, 'base64')]),
  )
}

describe('a log that Apache Kafka wrote', () => {
  it.each(['txn/', 'offsets/', 'state/', 'metadata/'])(
    '%s is fully recovered and accepts appends',
    (folder) => {
      const { stdout } = runs.find(({ args }) => args.includes(folder + SEGMENT))!
      const offsets = [...stdout.matchAll(/^\| offset: (\d+)/gm)].map(([, text]) => Number(text))
      const log = openLog(diskWith(filesIn(folder)))
      expect(readAll(log).map(({ offset }) => offset)).toEqual(offsets)
      const { records } = log.read({
        offset: 0,
        maxBytes: 1e6,
        minOneBatch: true,
        endOffset: Infinity,
      })
      // The recording of the metadata log ends inside a batch.
      const tornBytes = Number(/Found (\d+) invalid bytes/.exec(stdout)?.[1] ?? 0)
      const segment = filesIn(folder).get(SEGMENT)!
      expect(records.equals(segment.subarray(0, segment.length - tornBytes))).toBe(true)
      expect(appendOk(log, batch())).toBe(offsets.at(-1)! + 1)
    },
  )

  it.each([
    ['a kill', {}],
    ['a clean stop', { isCleanShutdown: true, recoveryPoint: 9 }],
  ])('has its producer and its aborted transaction after %s', (_, start) => {
    const log = openLog(diskWith(filesIn('txn/')), start)
    expect(log.producerEntries()).toMatchObject([{ producerId: 3, lastSequence: 5 }])
    expect(log.abortedTransactions(0, 9)).toMatchObject([{ producerId: 3, firstOffset: 3 }])
  })
})
