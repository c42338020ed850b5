import {
  ALL,
  DATA,
  failedWith,
  isField,
  NOWHERE,
  numberOf,
  probesOf,
  QUORUM,
  REPLICATED,
  sizeOf,
  contains,
  type EventProbe,
} from './event-probe.ts'

const controller = probesOf('controller', ALL)
const broker = probesOf('broker', ALL)

export const CONTROLLER_PROBES: readonly EventProbe[] = [
  controller('activated', 'controller.activated', 'a controller became active'),
  controller(
    'activated-again',
    'controller.activated',
    'a controller became active in epoch 3 or later',
    (fields) => {
      return numberOf(fields, 'epoch') >= 3
    },
    QUORUM,
  ),
  controller(
    'resigned',
    'controller.resigned',
    'the active controller resigned',
    undefined,
    QUORUM,
  ),
  controller('elected', 'controller.leader-elected', 'the controller changed a partition leader'),
  controller(
    'elected-uncleanly',
    'controller.leader-elected',
    'an unclean leader election took place',
    isField('isUnclean', true),
    NOWHERE,
  ),
  controller(
    'elected-nobody',
    'controller.leader-elected',
    'a partition lost its leader and had no other',
    isField('leader', -1),
  ),
  controller(
    'elected-last',
    'controller.leader-elected',
    'the last member of an ISR was elected',
    (fields) => {
      return fields['leader'] !== -1 && sizeOf(fields, 'isr') === 1
    },
    REPLICATED,
  ),
  controller(
    'isr-changed',
    'controller.isr-changed',
    'the controller accepted an ISR change',
    undefined,
    REPLICATED,
  ),
  controller(
    'isr-grew',
    'controller.isr-changed',
    'an ISR expanded',
    (fields) => {
      return sizeOf(fields, 'isr') > sizeOf(fields, 'previousIsr')
    },
    REPLICATED,
  ),
  controller(
    'isr-shrank',
    'controller.isr-changed',
    'an ISR shrank at its leader’s request',
    (fields) => {
      return sizeOf(fields, 'isr') < sizeOf(fields, 'previousIsr')
    },
    DATA,
  ),
  controller(
    'isr-refused-as-fenced',
    'controller.isr-refused',
    'an ISR change from a stale leader was rejected',
    failedWith('FENCED_LEADER_EPOCH'),
    DATA,
  ),
  controller(
    'isr-refused-as-overtaken',
    'controller.isr-refused',
    'an ISR change with a stale partition epoch was rejected',
    failedWith('INVALID_UPDATE_VERSION'),
    DATA,
  ),
  controller(
    'isr-refused-as-ineligible',
    'controller.isr-refused',
    'a fenced or restarted replica was proposed for an ISR',
    failedWith('INELIGIBLE_REPLICA'),
    DATA,
  ),
  controller(
    'isr-refused-as-behind',
    'controller.isr-refused',
    'an ISR change reached a stale controller',
    failedWith('NOT_CONTROLLER'),
    NOWHERE,
  ),
  broker(
    'fenced-for-silence',
    'controller.broker-fenced',
    'a broker was fenced after its session expired',
    contains('reason', 'timed out'),
  ),
  broker('registered', 'controller.broker-registered', 'a broker registered'),
  broker(
    'registration-refused',
    'controller.registration-refused',
    'a broker re-registered before its old session expired',
  ),
  broker('unfenced', 'controller.broker-unfenced', 'a broker was unfenced'),
  broker(
    'shutting-down',
    'controller.broker-shutting-down',
    'a broker began a controlled shutdown',
    undefined,
    REPLICATED,
  ),
  broker(
    'left',
    'controller.broker-left',
    'a broker completed a controlled shutdown',
    undefined,
    REPLICATED,
  ),
  broker(
    'unregistered',
    'controller.broker-unregistered',
    'a broker was removed',
    undefined,
    NOWHERE,
  ),
  broker(
    'heartbeat-refused',
    'broker.refused',
    'a heartbeat of an earlier registration was rejected',
    isField('request', 'heartbeat'),
    NOWHERE,
  ),
  broker(
    'registration-repeated',
    'broker.refused',
    'a broker had to retry its registration',
    isField('request', 'registration'),
  ),
  broker('ready', 'broker.unfenced', 'a broker learned that it is unfenced'),
  controller('topic-created', 'controller.topic-created', 'a topic was created'),
  controller('topic-deleted', 'controller.topic-deleted', 'a topic was deleted', undefined, QUORUM),
  controller(
    'topic-creation-refused',
    'topic.creation-refused',
    'a topic could not be created by a broker',
    undefined,
    NOWHERE,
  ),
]
