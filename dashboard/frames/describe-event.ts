import type { KafketteEvent } from '../../src/ports/events.ts'
import type { FeedLevel } from '../model/feed-item.ts'

export type EventLine = readonly [level: FeedLevel, text: string]

/** Returns a function that formats the event for the feed, or null if the feed omits it. */
export function findDescription(event: KafketteEvent): (() => EventLine) | null {
  const describe = DESCRIPTIONS[event.kind] as DescribeAny | undefined
  return describe === undefined ? null : () => describe(event.fields, nodeName(event.node))
}

type DescribeAny = (fields: object, node: string) => EventLine

type Describe<Kind extends KafketteEvent['kind']> = (
  fields: KafketteEvent<Kind>['fields'],
  node: string,
) => EventLine

const DESCRIPTIONS: { readonly [Kind in KafketteEvent['kind']]?: Describe<Kind> } = {
  'broker.died': ({ reason }, node) => ['problem', `${node} died: ${reason}`],
  'quorum.elected': ({ leader, epoch }) => [
    'notice',
    `Node ${leader} was elected active controller in epoch ${epoch}`,
  ],
  'quorum.resigned': ({ leader, reason }) => [
    'notice',
    `Node ${leader} resigned as active controller: ${reason}`,
  ],
  'quorum.truncated': ({ from, to }, node) => [
    'problem',
    `${node} truncated its metadata log from offset ${from} to ${to}`,
  ],
  'controller.broker-fenced': ({ broker, reason }) => [
    'problem',
    `The controller fenced broker ${broker}${reason === undefined ? '' : `: ${reason}`}`,
  ],
  'controller.broker-unfenced': ({ broker }) => [
    'info',
    `The controller unfenced broker ${broker}`,
  ],
  'controller.broker-shutting-down': ({ broker }) => [
    'info',
    `Broker ${broker} began a controlled shutdown`,
  ],
  'controller.topic-created': ({ topic }) => ['info', `Topic ${topic} was created`],
  'controller.topic-deleted': ({ topic }) => ['info', `Topic ${topic} was deleted`],
  'controller.leader-elected': ({ topic, partition, leader, isUnclean }) => {
    const name = `${topic}-${partition}`
    if (leader < 0) return ['problem', `${name} has no leader`]
    return isUnclean
      ? ['problem', `Broker ${leader} won an unclean election for ${name}`]
      : ['notice', `Broker ${leader} was elected leader of ${name}`]
  },
  'controller.isr-changed': ({ topic, partition, isr, previousIsr }) => [
    isr.length < previousIsr.length ? 'problem' : 'info',
    `The ISR of ${topic}-${partition} changed from [${previousIsr.join(', ')}] to [${isr.join(', ')}]`,
  ],
  'replica.truncated': ({ topic, partition, from, to }, node) => [
    'problem',
    `${node} truncated ${topic}-${partition} from offset ${from} to ${to}`,
  ],
  'partition.offline': ({ topic, partition, error }, node) => [
    'problem',
    `${node} took its replica of ${topic}-${partition} offline: ${error}`,
  ],
  'log-directory.offline': ({ error }, node) => [
    'problem',
    `${node} lost a log directory: ${error}`,
  ],
  'log.tail-cut': ({ topic, partition, cutBytes }, node) => [
    'problem',
    `${node} truncated ${cutBytes} invalid bytes of ${topic}-${partition} during recovery`,
  ],
  'log.compacted': ({ topic, partition, bytesBefore, bytesAfter }, node) => [
    'info',
    `${node} compacted ${topic}-${partition} from ${bytesBefore} to ${bytesAfter} bytes`,
  ],
  'log.segments-deleted': ({ topic, partition, logStartOffset }, node) => [
    'info',
    `${node} deleted the segments of ${topic}-${partition} before offset ${logStartOffset}`,
  ],
  'request.rejected': ({ api, clientId, error }, node) => [
    'problem',
    `${node} rejected a request (${api}) from client "${clientId ?? ''}"${error === null ? '' : ` with ${error}`}`,
  ],
  'authentication.failed': ({ client, mechanism }) => [
    'problem',
    `The ${mechanism} login of ${client} failed`,
  ],
  'group.rebalance-started': ({ group, reason }) => [
    'notice',
    `Group "${group}" started to rebalance: ${reason}`,
  ],
  'group.state-changed': ({ group, state, generation, members }) => [
    'info',
    `Group "${group}" is ${state} in generation ${generation} with ${members} member${members === 1 ? '' : 's'}`,
  ],
  'group.member-expired': ({ group, member }) => [
    'problem',
    `Member "${member}" timed out and was removed from group "${group}"`,
  ],
  'transaction.state-changed': ({ transactionalId, state }) => [
    'info',
    `Transaction "${transactionalId}" entered the state ${state}`,
  ],
  'transaction.timed-out': ({ transactionalId }) => [
    'problem',
    `Transaction "${transactionalId}" timed out`,
  ],
  'connector.running': ({ connector }, node) => ['info', `${node} runs connector "${connector}"`],
  'connector.failed': ({ connector }) => ['problem', `Connector "${connector}" failed`],
  'task.failed': ({ connector, task }) => [
    'problem',
    `Task ${task} of connector "${connector}" failed`,
  ],
}

/** The number in a node's name, such as `broker-1` or the simulator's `n1`. */
export function nodeIdOf(node: string): number {
  return Number(/\d+$/.exec(node)?.[0] ?? -1)
}

function nodeName(node: string): string {
  return `${node.startsWith('connect') ? 'Worker' : 'Broker'} ${nodeIdOf(node)}`
}
