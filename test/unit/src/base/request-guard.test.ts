import { expect, it } from 'vitest'
import { findRejectionReason, type RequestGuard } from '../../../../src/base/request-guard.ts'

const guard: RequestGuard = {
  bindHost: '0.0.0.0',
  allowedHosts: ['Kafka.test', '.corp.test'],
  allowedOrigins: ['https://ui.test'],
}

it.each([
  'LOCALHOST:1',
  '192.0.2.1:1',
  '[::1]:1',
  'kafka_1:9094',
  'host.docker.internal',
  'kafka.test:1',
  'a.corp.test',
  undefined,
])('accepts Host %s', (host) => {
  expect(findRejectionReason(guard, { host })).toBeNull()
})

it.each([
  'page.test',
  'localhost.page.test',
  '127.0.0.1.page.test',
  'page.test@localhost',
  'a.kafka.test',
  'notcorp.test',
  'test.',
  '',
])('rejects Host "%s"', (host) => {
  expect(findRejectionReason(guard, { host })).toContain('allowedHosts')
})

it('rejects service names on a loopback address', () => {
  expect(findRejectionReason({ ...guard, bindHost: '::1' }, { host: 'kafka' })).toContain('Host')
})

it.each(['http://localhost:5173', 'http://kafka:1', 'https://ui.test'])(
  'accepts Origin %s',
  (origin) => {
    expect(findRejectionReason(guard, { host: 'kafka:1', origin })).toBeNull()
  },
)

it.each(['null', 'http://192.0.2.1', 'http://kafka:2', 'http://ui.test', 'http://localhost.test'])(
  'rejects Origin %s, even without a Host check',
  (origin) => {
    expect(
      findRejectionReason({ ...guard, allowedHosts: null }, { host: 'kafka:1', origin }),
    ).toContain('Cross-origin')
  },
)
