import { describe, expect, it } from 'vitest'
import { hasNotControllerError } from '../../../../src/wire/error-response.ts'

describe('hasNotControllerError', () => {
  it.each([
    [{ errorCode: 41 }, true],
    [{ errorCode: 0, topics: [{ errorCode: 3 }, { errorCode: 41 }] }, true],
    [{ errorCode: 42, topics: [], records: Buffer.from([41]) }, false],
    [null, false],
    ['41', false],
  ])('of %j is %s', (response, says) => {
    expect(hasNotControllerError(response)).toBe(says)
  })
})
