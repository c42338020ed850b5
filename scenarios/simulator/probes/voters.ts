import { contains, probesOf, type EventProbe } from './event-probe.ts'

const voters = probesOf('voters', ['voters'])

/** Those without an event of their own are reported by `QuorumVotersCheck`. */
export const VOTER_PROBES: readonly EventProbe[] = [
  voters('changed', 'a node switched to another voter set').on('quorum.voters-changed'),
  voters('added', 'the quorum leader added a voter'),
  voters('removed', 'the quorum leader removed a voter'),
  voters('updated', 'the quorum leader stored a new endpoint of a voter'),
  voters('upgraded', 'a static quorum was upgraded to kraft.version 1'),
  voters('leader-removed', 'a leader resigned after committing its own removal')
    .on('quorum.resigned')
    .when(contains('reason', 'removed')),
  voters('change-truncated', 'an uncommitted voter set was truncated'),
  voters('elected-during-change', 'a leader was elected by an uncommitted voter set'),
  voters('removed-voter-elected', 'a voter was elected before its removal was committed'),
  voters('disk-replaced', 'a voter restarted with an empty disk'),
]
