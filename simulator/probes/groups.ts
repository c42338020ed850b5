import {
  both,
  failedWith,
  GROUPS,
  isField,
  NOWHERE,
  numberOf,
  probesOf,
  contains,
  type EventProbe,
} from './event-probe.ts'

const group = probesOf('group', GROUPS)
const coordinator = probesOf('coordinator', GROUPS)

const toHeartbeat = isField('request', 'heartbeat')
const toSync = isField('request', 'sync')
const toCommit = isField('request', 'commit')
const toJoin = isField('request', 'join')

export const GROUP_PROBES: readonly EventProbe[] = [
  group('rebalance-started', 'group.rebalance-started', 'a rebalance began'),
  group(
    'rebalance-for-join',
    'group.rebalance-started',
    'a member joined',
    contains('reason', 'joined'),
  ),
  group(
    'rebalance-for-leave',
    'group.rebalance-started',
    'a member left',
    contains('reason', 'left'),
  ),
  group(
    'rebalance-for-silence',
    'group.rebalance-started',
    'a session expired',
    contains('reason', 'expired'),
  ),
  group(
    'rebalance-for-missing-sync',
    'group.rebalance-started',
    'a member that had joined did not sync',
    contains('reason', 'no SyncGroup'),
    NOWHERE,
  ),
  group(
    'rebalance-for-static-member',
    'group.rebalance-started',
    'a returning static member caused a rebalance',
    contains('reason', 'came back'),
    NOWHERE,
  ),
  group('rebalanced', 'group.rebalanced', 'a generation began'),
  group(
    'rebalanced-often',
    'group.rebalanced',
    'a group is in its tenth generation or a later one',
    (fields) => {
      return numberOf(fields, 'generation') >= 10
    },
  ),
  group('rebalanced-to-one', 'group.rebalanced', 'one member was left', isField('members', 1)),
  group(
    'emptied',
    'group.state-changed',
    'a group lost its last member',
    isField('state', 'Empty'),
  ),
  group(
    'join-while-completing',
    'group.state-changed',
    'a group entered CompletingRebalance',
    isField('state', 'CompletingRebalance'),
    NOWHERE,
  ),
  group('member-expired', 'group.member-expired', 'a member was removed after its session expired'),
  group(
    'sync-missing',
    'group.sync-missing',
    'a member was removed for not sending SyncGroup',
    undefined,
    NOWHERE,
  ),
  group(
    'heartbeat-of-stranger',
    'group.request-refused',
    'a heartbeat from an unknown member was rejected',
    both(toHeartbeat, failedWith('UNKNOWN_MEMBER_ID')),
  ),
  group(
    'heartbeat-of-old-generation',
    'group.request-refused',
    'a heartbeat from another generation was rejected',
    both(toHeartbeat, failedWith('ILLEGAL_GENERATION')),
    NOWHERE,
  ),
  group(
    'sync-in-rebalance',
    'group.request-refused',
    'a SyncGroup arrived during the next rebalance',
    both(toSync, failedWith('REBALANCE_IN_PROGRESS')),
  ),
  group(
    'sync-of-old-generation',
    'group.request-refused',
    'a SyncGroup from another generation was rejected',
    both(toSync, failedWith('ILLEGAL_GENERATION')),
    NOWHERE,
  ),
  group(
    'sync-of-stranger',
    'group.request-refused',
    'a SyncGroup from an unknown member was rejected',
    both(toSync, failedWith('UNKNOWN_MEMBER_ID')),
    NOWHERE,
  ),
  group(
    'commit-of-old-generation',
    'group.request-refused',
    'a commit from an older generation was rejected',
    both(toCommit, failedWith('ILLEGAL_GENERATION')),
  ),
  group(
    'commit-of-stranger',
    'group.request-refused',
    'a commit from an unknown member was rejected',
    both(toCommit, failedWith('UNKNOWN_MEMBER_ID')),
  ),
  group(
    'commit-in-rebalance',
    'group.request-refused',
    'a commit arrived between JoinGroup and SyncGroup',
    both(toCommit, failedWith('REBALANCE_IN_PROGRESS')),
    NOWHERE,
  ),
  group(
    'join-of-stranger',
    'group.request-refused',
    'a JoinGroup from an unknown member was rejected',
    both(toJoin, failedWith('UNKNOWN_MEMBER_ID')),
  ),
  group(
    'static-member-fenced',
    'group.request-refused',
    'a static member was fenced',
    failedWith('FENCED_INSTANCE_ID'),
    NOWHERE,
  ),
  group(
    'static-member-replaced',
    'group.static-member-replaced',
    'a static member was replaced by a new instance',
  ),
  group('assignment-lost', 'group.assignment-lost', 'an assignment could not be stored'),
  group('rejoined', 'client.group-rejoin', 'a member had to rejoin'),
  group('joined', 'client.group-joined', 'a member completed a join'),
  coordinator('loaded', 'coordinator.loaded', 'a coordinator loaded its partition'),
  coordinator(
    'loaded-much',
    'coordinator.loaded',
    'a coordinator loaded a non-empty partition',
    (fields) => {
      return numberOf(fields, 'records') > 0
    },
  ),
  coordinator(
    'moved',
    'coordinator.loaded',
    'a partition is coordinated in its third leader epoch or a later one',
    (fields) => {
      return numberOf(fields, 'leaderEpoch') >= 2
    },
  ),
  coordinator('unloaded', 'coordinator.unloaded', 'a coordinator unloaded a partition'),
  coordinator(
    'load-failed',
    'coordinator.load-failed',
    'a coordinator could not read its partition',
    undefined,
    NOWHERE,
  ),
  coordinator(
    'record-skipped',
    'coordinator.record-skipped',
    'a coordinator skipped an unknown record',
    undefined,
    NOWHERE,
  ),
  coordinator('found-by-client', 'client.coordinator-found', 'a client found its coordinator'),
]
