import { expect, it } from 'vitest'
import { ContainerLog } from '../../../../containers/engine/container-log.ts'

const MIB = 2 ** 20

const linesOf = ({ entries }: ContainerLog) =>
  entries.map(({ stream, data }) => `${stream} ${String(data)}`)

it('keeps one entry for each line, and none for empty output', () => {
  const log = new ContainerLog()
  log.write('stdout', 'one\n\ntwo')
  log.write('stdout', '')
  log.write('stderr', Buffer.from('three\n'))

  expect(linesOf(log)).toEqual(['stdout one\n', 'stdout \n', 'stdout two', 'stderr three\n'])
})

it('gives a follower only the lines that are written during its subscription', () => {
  const log = new ContainerLog()
  const followed: string[] = []
  log.write('stdout', 'before\n')

  const unsubscribe = log.follow(({ data }) => followed.push(String(data)))
  log.write('stdout', 'during\n')
  unsubscribe()
  log.write('stdout', 'after\n')

  expect(followed).toEqual(['during\n'])
})

it.each([
  [0, 2],
  [1, 1],
])('with %i bytes above 8 MiB, keeps the last %i entries', (excessBytes, count) => {
  const log = new ContainerLog()
  const entryBytes = 200
  log.write('stdout', Buffer.alloc(8 * MIB - 2 * entryBytes - 1 + excessBytes))
  log.write('stderr', 'x')

  expect(log.entries).toHaveLength(count)
  expect(log.entries.at(-1)?.stream).toBe('stderr')
})
