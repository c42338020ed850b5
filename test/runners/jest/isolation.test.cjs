const values = async (topic, options) => (await k.read(topic, options)).map(({ value }) => value)

async function startsEmpty() {
  await k.produce('orders', ['a lamp'])
  expect(await values('orders')).toEqual(['a lamp'])
}

afterEach(() => void jest.useRealTimers())

test('starts empty before concurrent tests', startsEmpty)

test('works under fake timers without using them', async () => {
  jest.useFakeTimers({ now: 0 })
  await startsEmpty()
  expect(jest.getTimerCount()).toBe(0)
})

test('accepts dates and bytes from the sandbox', async () => {
  const value = new Uint8Array([104, 105])
  await k.produce('orders', [{ value: 'old', timestampMs: 1000 }, { value }])
  expect(await values('orders', { from: new Date(2000) })).toEqual(['hi'])
})

describe('a suite', () => {
  beforeAll(() => k.produce('orders', ['from the hook']))
  test('keeps what beforeAll wrote for its first test', async () => {
    expect(await values('orders')).toEqual(['from the hook'])
  })
  describe('with a nested suite', () => {
    test('starts empty', startsEmpty)
  })
})

describe('concurrent tests', () => {
  // More than jest runs at a time, so that some begin while others are running.
  test.concurrent.each([1, 9, 2, 8, 3, 7, 4])('keep their %i records', async (count) => {
    const topic = await k.topic()
    await k.produce('orders', ['left behind'])
    for (let sent = 1; sent <= count; sent += 1) {
      await k.produce(topic, ['a chair'])
      expect(await k.read(topic)).toHaveLength(sent)
    }
  })
})

test('starts empty after concurrent tests', startsEmpty)
