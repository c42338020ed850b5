import {
  ALL,
  atLeast,
  contains,
  DATA,
  failedWith,
  isField,
  NOWHERE,
  probesOf,
  QUORUM,
  REPLICATED,
  sizeOf,
  type EventProbe,
} from './event-probe.ts'

const controller = probesOf('controller', ALL)
const broker = probesOf('broker', ALL)

export const CONTROLLER_PROBES: readonly EventProbe[] = [
  controller('activated', 'a controller became active'),
  controller('activated-again', 'a controller became active in epoch 3 or later')
    .on('controller.activated')
    .when(atLeast('epoch', 3))
    .expectedIn(QUORUM),
  controller('resigned', 'the active controller resigned').expectedIn(QUORUM),
  controller('elected', 'the controller changed a partition leader').on(
    'controller.leader-elected',
  ),
  controller('elected-uncleanly', 'an unclean leader election took place')
    .on('controller.leader-elected')
    .when(isField('isUnclean', true))
    .expectedIn(NOWHERE),
  controller('elected-nobody', 'a partition lost its leader and had no other')
    .on('controller.leader-elected')
    .when(isField('leader', -1)),
  controller('elected-last', 'the last member of an ISR was elected')
    .on('controller.leader-elected')
    .when((fields) => fields['leader'] !== -1 && sizeOf(fields, 'isr') === 1)
    .expectedIn(REPLICATED),
  controller('isr-changed', 'the controller accepted an ISR change').expectedIn(REPLICATED),
  controller('isr-grew', 'an ISR expanded')
    .on('controller.isr-changed')
    .when((fields) => sizeOf(fields, 'isr') > sizeOf(fields, 'previousIsr'))
    .expectedIn(REPLICATED),
  controller('isr-shrank', 'an ISR shrank at its leader’s request')
    .on('controller.isr-changed')
    .when((fields) => sizeOf(fields, 'isr') < sizeOf(fields, 'previousIsr'))
    .expectedIn(DATA),
  controller('isr-refused-as-fenced', 'an ISR change from a stale leader was rejected')
    .on('controller.isr-refused')
    .when(failedWith('FENCED_LEADER_EPOCH'))
    .expectedIn(DATA),
  controller('isr-refused-as-overtaken', 'an ISR change with a stale partition epoch was rejected')
    .on('controller.isr-refused')
    .when(failedWith('INVALID_UPDATE_VERSION'))
    .expectedIn(DATA),
  controller('isr-refused-as-ineligible', 'a fenced or restarted replica was proposed for an ISR')
    .on('controller.isr-refused')
    .when(failedWith('INELIGIBLE_REPLICA'))
    .expectedIn(DATA),
  controller('isr-refused-as-behind', 'an ISR change reached a stale controller')
    .on('controller.isr-refused')
    .when(failedWith('NOT_CONTROLLER'))
    .expectedIn(NOWHERE),
  broker('fenced-for-silence', 'a broker was fenced after its session expired')
    .on('controller.broker-fenced')
    .when(contains('reason', 'timed out')),
  broker('registered', 'a broker registered').on('controller.broker-registered'),
  broker('registration-refused', 'a broker re-registered before its old session expired').on(
    'controller.registration-refused',
  ),
  broker('unfenced', 'a broker was unfenced').on('controller.broker-unfenced'),
  broker('shutting-down', 'a broker began a controlled shutdown')
    .on('controller.broker-shutting-down')
    .expectedIn(REPLICATED),
  broker('left', 'a broker completed a controlled shutdown')
    .on('controller.broker-left')
    .expectedIn(REPLICATED),
  broker('unregistered', 'a broker was removed')
    .on('controller.broker-unregistered')
    .expectedIn(NOWHERE),
  broker('heartbeat-refused', 'a heartbeat of an earlier registration was rejected')
    .on('broker.refused')
    .when(isField('request', 'heartbeat'))
    .expectedIn(NOWHERE),
  broker('registration-repeated', 'a broker had to retry its registration')
    .on('broker.refused')
    .when(isField('request', 'registration')),
  broker('ready', 'a broker learned that it is unfenced').on('broker.unfenced'),
  controller('topic-created', 'a topic was created'),
  controller('topic-deleted', 'a topic was deleted').expectedIn(QUORUM),
  controller('topic-creation-refused', 'a topic could not be created by a broker')
    .on('topic.creation-refused')
    .expectedIn(NOWHERE),
]
