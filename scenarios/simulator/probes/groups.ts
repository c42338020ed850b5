import {
  atLeast,
  contains,
  exceeds,
  failedWith,
  GROUPS,
  isField,
  NOWHERE,
  probesOf,
  type EventProbe,
} from './event-probe.ts'

const group = probesOf('group', GROUPS)
const coordinator = probesOf('coordinator', GROUPS)

const toHeartbeat = isField('request', 'heartbeat')
const toSync = isField('request', 'sync')
const toCommit = isField('request', 'commit')
const toJoin = isField('request', 'join')

export const GROUP_PROBES: readonly EventProbe[] = [
  group('rebalance-started', 'a rebalance began'),
  group('rebalance-for-join', 'a member joined')
    .on('group.rebalance-started')
    .when(contains('reason', 'joined')),
  group('rebalance-for-leave', 'a member left')
    .on('group.rebalance-started')
    .when(contains('reason', 'left')),
  group('rebalance-for-silence', 'a session expired')
    .on('group.rebalance-started')
    .when(contains('reason', 'expired')),
  group('rebalance-for-missing-sync', 'a member that had joined did not sync')
    .on('group.rebalance-started')
    .when(contains('reason', 'no SyncGroup'))
    .expectedIn(NOWHERE),
  group('rebalance-for-static-member', 'a returning static member caused a rebalance')
    .on('group.rebalance-started')
    .when(contains('reason', 'came back'))
    .expectedIn(NOWHERE),
  group('rebalanced', 'a generation began'),
  group('rebalanced-often', 'a group is in its tenth generation or a later one')
    .on('group.rebalanced')
    .when(atLeast('generation', 10)),
  group('rebalanced-to-one', 'one member was left')
    .on('group.rebalanced')
    .when(isField('members', 1)),
  group('emptied', 'a group lost its last member')
    .on('group.state-changed')
    .when(isField('state', 'Empty')),
  group('join-while-completing', 'a group entered CompletingRebalance')
    .on('group.state-changed')
    .when(isField('state', 'CompletingRebalance'))
    .expectedIn(NOWHERE),
  group('member-expired', 'a member was removed after its session expired'),
  group('sync-missing', 'a member was removed for not sending SyncGroup').expectedIn(NOWHERE),
  group('heartbeat-of-stranger', 'a heartbeat from an unknown member was rejected')
    .on('group.request-refused')
    .when(toHeartbeat, failedWith('UNKNOWN_MEMBER_ID')),
  group('heartbeat-of-old-generation', 'a heartbeat from another generation was rejected')
    .on('group.request-refused')
    .when(toHeartbeat, failedWith('ILLEGAL_GENERATION'))
    .expectedIn(NOWHERE),
  group('sync-in-rebalance', 'a SyncGroup arrived during the next rebalance')
    .on('group.request-refused')
    .when(toSync, failedWith('REBALANCE_IN_PROGRESS')),
  group('sync-of-old-generation', 'a SyncGroup from another generation was rejected')
    .on('group.request-refused')
    .when(toSync, failedWith('ILLEGAL_GENERATION'))
    .expectedIn(NOWHERE),
  group('sync-of-stranger', 'a SyncGroup from an unknown member was rejected')
    .on('group.request-refused')
    .when(toSync, failedWith('UNKNOWN_MEMBER_ID'))
    .expectedIn(NOWHERE),
  group('commit-of-old-generation', 'a commit from an older generation was rejected')
    .on('group.request-refused')
    .when(toCommit, failedWith('ILLEGAL_GENERATION')),
  group('commit-of-stranger', 'a commit from an unknown member was rejected')
    .on('group.request-refused')
    .when(toCommit, failedWith('UNKNOWN_MEMBER_ID')),
  group('commit-in-rebalance', 'a commit arrived between JoinGroup and SyncGroup')
    .on('group.request-refused')
    .when(toCommit, failedWith('REBALANCE_IN_PROGRESS'))
    .expectedIn(NOWHERE),
  group('join-of-stranger', 'a JoinGroup from an unknown member was rejected')
    .on('group.request-refused')
    .when(toJoin, failedWith('UNKNOWN_MEMBER_ID')),
  group('static-member-fenced', 'a static member was fenced')
    .on('group.request-refused')
    .when(failedWith('FENCED_INSTANCE_ID'))
    .expectedIn(NOWHERE),
  group('static-member-replaced', 'a static member was replaced by a new instance'),
  group('assignment-lost', 'an assignment could not be stored'),
  group('rejoined', 'a member had to rejoin').on('client.group-rejoin'),
  group('joined', 'a member completed a join').on('client.group-joined'),
  coordinator('loaded', 'a coordinator loaded its partition'),
  coordinator('loaded-much', 'a coordinator loaded a non-empty partition')
    .on('coordinator.loaded')
    .when(exceeds('records', 0)),
  coordinator('moved', 'a partition is coordinated in its third leader epoch or a later one')
    .on('coordinator.loaded')
    .when(atLeast('leaderEpoch', 2)),
  coordinator('unloaded', 'a coordinator unloaded a partition'),
  coordinator('load-failed', 'a coordinator could not read its partition').expectedIn(NOWHERE),
  coordinator('record-skipped', 'a coordinator skipped an unknown record').expectedIn(NOWHERE),
  coordinator('found-by-client', 'a client found its coordinator').on('client.coordinator-found'),
]
