// These run on the fixture with kafkajs, because fault plans have no users, ACLs or quotas.
import { programScenario } from '../lib/scenario.ts'

export const revokedAcl = programScenario('revoked-acl', {
  section: 'H',
  number: 76,
  summary: 'ACLs are revoked from a connected producer and consumer, and then restored',
  lesson: 'Brokers authorize every request, so a revoked ACL affects connections that are open.',
  load: async () => (await import('./revoked-acl.ts')).playRevokedAcl,
})

export const expiredToken = programScenario('expired-token', {
  section: 'H',
  number: 77,
  summary: 'OAuth tokens expire while two producers are connected; only one gets a new token',
  lesson: 'A session ends when its token expires, so a client must fetch a token for each login.',
  load: async () => (await import('./expired-token.ts')).playExpiredToken,
})

export const throttling = programScenario('throttling', {
  section: 'H',
  number: 78,
  summary: 'A producer exceeds its quota and is throttled; another user is not affected',
  lesson: 'A quota delays a client instead of rejecting its records.',
  load: async () => (await import('./throttling.ts')).playThrottling,
})
