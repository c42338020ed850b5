import { describe, expect, it } from 'vitest'
import { SampledRate } from '../../../../broker/quota/sampled-rate.ts'
import { MAX_SENSORS, SensorCache } from '../../../../broker/quota/sensor-cache.ts'

const cacheOf = () => new SensorCache(SampledRate, { samples: 11, sampleMs: 1000 })

describe('SensorCache', () => {
  it('forgets a key after an hour without use', () => {
    const cache = cacheOf()
    const sensor = cache.get('a', 0)
    expect(cache.get('a', 3_599_999)).toBe(sensor)
    expect(cache.get('a', 7_200_000)).not.toBe(sensor)
  })

  it.each([
    ['too many', MAX_SENSORS, ''],
    ['too long', 200, 'x'.repeat(32_000)],
  ])('evicts the least recently used key if the keys are %s', (_, count, prefix) => {
    const cache = cacheOf()
    const [idle, busy] = [cache.get('idle', 0), cache.get('busy', 0)]
    for (let key = 0; key < count; key += 1) {
      cache.get(`${key}${prefix}`, 0)
      if (key % 50 === 0) cache.get('busy', 0)
    }
    expect(cache.get('busy', 0)).toBe(busy)
    expect(cache.get('idle', 0)).not.toBe(idle)
  })
})
