import { expect, it } from 'vitest'
import { linkedGroups } from '../../../containers/images/linked-groups.ts'

it('joins two groups through a later item, and keeps the order', () => {
  const groups = linkedGroups(['a', 'x', 'c', '', 'bc', 'ab', 'xy'], (item) => item.split(''))
  expect(groups).toEqual([['a', 'c', 'bc', 'ab'], ['x', 'xy'], ['']])
})
