// Requests and responses as the pages show them.
export { ClientRoles } from './client-roles.ts'
export { Conversation } from './conversation.ts'
export { interpretFrame, readHeader, responseFrame, type TopicNames } from './decode.ts'
export { FailedRequests } from './failed-requests.ts'
export type { ObservedMessage, MessageContent } from './message.ts'
export { newestMessages } from './newest-messages.ts'
export type { RequestFailure } from './request-failure.ts'
