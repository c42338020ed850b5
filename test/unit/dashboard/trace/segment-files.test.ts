import { truncateSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { copySegments } from '../../../../dashboard/trace/segment-files.ts'
import { directoryWith, fleetIn } from './trace-inputs.ts'

const copy = (root: string) => copySegments(fleetIn(root).plans as never)

it("copies only the segments of the application's topics", () => {
  const root = directoryWith({
    'orders-0/1.log': 'b',
    'orders-0/0.log': 'a',
    'orders-0/0.index': '',
    'orders-0/0.log.deleted': '',
    '__consumer_offsets-0/0.log': '',
    'meta.properties': '',
  })
  expect([...copy(root)]).toEqual([[join(root, 'orders-0'), [Buffer.from('a'), Buffer.from('b')]]])
})

it('copies the smallest logs, up to 32 MiB', () => {
  const root = directoryWith({ 'large-0/0.log': '', 'small-0/0.log': 'a' })
  truncateSync(join(root, 'large-0/0.log'), 32 * 1024 * 1024)

  expect([...copy(root).keys()]).toEqual([join(root, 'small-0')])
})

it('copies nothing from a missing directory', () => {
  expect(copy(join(directoryWith(), 'absent')).size).toBe(0)
})
