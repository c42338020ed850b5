// The names of expectations, checks, metrics and negative controls are stable identifiers in
// `verdict:` lines and JSON output. This table has clearer text for those that need it.
import { PROBES } from '../../simulator/probes/index.ts'
import { invariantLabel } from '../../simulator/invariants.ts'

const DISPLAY_NAMES: Readonly<Record<string, string>> = {
  // Checks and metrics.
  acked: 'acknowledged',
  refused: 'rejected',
  unknown: 'outcome unknown',
  'acked and lost': 'lost',
  'written twice': 'duplicated',
  'longest gap': 'longest gap between acks',
  'acks a second': 'acknowledgements per second',
  'retries answered as repeats': 'retries deduplicated',
  'values of committed ones left': 'values of committed transactions left',
  'records that the sleeper missed': 'records missed (retention.bytes)',
  'records that the dozer missed': 'records missed (retention.ms)',
  'seen by all': 'seen with read_uncommitted',
  'seen as committed': 'seen with read_committed',
  // Expectations.
  'acked records are lost, and listed': 'acknowledged records are lost',
  'acked records are lost': 'acknowledged records are lost',
  'no acked record is lost': 'no acknowledged record is lost',
  'no record acked by all is lost': 'no record acknowledged with acks=all is lost',
  'they read from the follower in their rack': 'consumers fetch from the follower in their rack',
  'they go on at leaders while it is down': 'consumers fetch from leaders while it is down',
  'and come back to it': 'consumers return to the follower',
  'no repeat is called a gap': 'no retry is rejected as out of order',
  'acks=1 goes on while nobody hears the leader': 'the isolated leader accepts acks=1 writes',
  'no acks=all before there is another leader': 'acks=all writes wait for a new leader',
  'acks go on without the slow one': 'writes continue without the lagging follower',
  'acks=all is refused': 'acks=all writes are rejected',
  'no acks=all while the leader is alone': 'no acks=all write succeeds with an ISR of one',
  'acks=1 goes on meanwhile': 'acks=1 writes continue',
  'nothing is taken away before the dead one is back': 'the move waits for the killed broker',
  'the in-sync set never falls below min.insync.replicas': 'the ISR keeps min.insync.replicas',
  'no acks=all among the two': 'the minority acknowledges no acks=all write',
  'the three go on': 'the majority continues to accept writes',
  'ListOffsets is told to ask again, then gets a value': 'ListOffsets succeeds after retries',
  'readers that went too far are reset': 'consumers beyond the new log end are reset',
  'a reader refuses what it cannot check': 'a consumer rejects corrupt batches',
  'a follower refuses what it cannot check': 'a follower rejects corrupt batches',
  'nobody reads what nobody sent': 'no corrupt value is read',
  'and so do most of the committed': 'most superseded committed values are removed',
  'the sleeper skips what was compacted': 'the paused consumer skips compacted records',
  'it dies after every operation': 'the broker crashes after every disk operation',
  'the topic is deleted, and made again': 'the topic is deleted and re-created',
  'none of them is in the new one': 'no old record is in the new topic',
  'who keeps up misses nothing': 'a consumer that keeps up misses nothing',
  'sleeper is told that its place is gone': 'retention.bytes causes OFFSET_OUT_OF_RANGE',
  'dozer is told that its place is gone': 'retention.ms causes OFFSET_OUT_OF_RANGE',
  'acks wait for the slow one': 'writes wait for the slow follower',
  'they are quick again while it still stalls': 'latency recovers once it leaves the ISR',
  'the lag of the sleeper grows beyond 50': 'the lag of the paused consumer exceeds 50',
  'the group goes on in later generations': 'the generation keeps increasing',
  'commits go on after every crash': 'commits resume after every crash',
  'a time means the first record from then on': 'a reset by time finds the right offset',
  'a group at work refuses': 'resets of an active group are rejected',
  'who tries again and again stands still': 'the group that retries is blocked',
  'who skips goes on, and some records are gone without a trace': 'the group that skips continues',
  'who puts aside goes on, and every record is accounted for': 'dead-lettering loses no record',
  'no rebalance for who is back in time': 'a restart within the session causes no rebalance',
  'one generation without the member that stays away, one with it':
    'a late restart rebalances twice',
  'the older of the two is fenced': 'the older member with the same instance ID is fenced',
  'the sleeper learns that it is out': 'the paused consumers lose their partitions',
  'what it asks to commit then is refused': 'their stale commits are rejected',
  'kafkajs takes over from its sleeper': 'the other kafkajs consumer takes over',
  'another controller takes office soon': 'another controller becomes active promptly',
  'another controller takes office each time': 'another controller becomes active each time',
  'topics come whole or not at all': 'topic creation is atomic',
  'producers go on without a controller': 'writes continue without an active controller',
  'producers go on': 'writes continue',
  'no partition stands still': 'every partition accepts writes',
  'administration gets no answer': 'admin requests fail',
  'administration goes on afterwards': 'admin requests succeed after recovery',
  'the stale leader is refused by its followers': 'fetches with a mismatched epoch are rejected',
  'what clients sent to it goes to another leader': 'producers switch to the new leader',
  'it follows again': 'the wiped voter becomes a follower again',
  'committed readers go on after the time-out': 'read_committed resumes after the timeout',
  'who reads everything sees aborted records': 'read_uncommitted sees aborted records',
  'who reads committed records sees none': 'read_committed sees no aborted records',
  'and waits for the slow one': 'read_committed waits for the open transaction',
  'producers that were replaced are refused': 'replaced producers are fenced',
  'nothing of them is committed': 'no fenced transaction is committed',
  'kafkajs is refused as well': 'kafkajs producers are fenced too',
  'settings change under way': 'connector configurations change during the run',
  'a seventh of the lines is refused': 'the sink rejects one line in seven',
  'the task that hung goes on after the next change of its settings': 'the hung task is replaced',
  'the tasks of the dead worker go on elsewhere': 'the tasks of the killed worker move',
  'all others run on': 'all other tasks keep running',
  'its tasks begin elsewhere while it sleeps': 'the tasks of the paused worker move',
  'both leaders were found': 'the leaders of both internal topics are killed',
  'a worker refuses the wrong policy, and names the right one': 'a worker rejects the wrong policy',
  'the source begins anew': 'the source restarts from the beginning',
  'at least 3 times a worker ends in order': 'workers shut down cleanly at least 3 times',
  'at least 6 times a worker ends in order': 'workers shut down cleanly at least 6 times',
  'at least 50 lines come to the sink': 'at least 50 lines reach the sink',
  'at least 100 lines come to the sink': 'at least 100 lines reach the sink',
  // Negative controls.
  'cut where the leader’s epoch ends': 'truncation by the wrong epoch',
  'producers kept over a truncation': 'stale producer state',
  '45 to duplicates': 'duplicates rejected as out of order',
  'the end told too early': 'latest offset returned too early',
  'a cleaner that takes too much': 'compaction removes the newest record',
  'nobody is told': 'directory failure not reported',
  'the tail is not read': 'incomplete coordinator load',
  'nobody sleeps': 'no pause',
  'nobody decided': 'no error handling',
  'nobody finishes': 'prepared transactions not completed',
  'offsets that do not wait': 'unstable offsets returned',
  'offsets of their own': 'offsets outside the transaction',
  'writes that nobody asked for': 'no transaction verification',
  'levels that are none': 'isolation level ignored',
}

/** Returns the text that reports show for an identifier. A probe is shown by its description. */
export function displayName(name: string): string {
  const probe = PROBES.find((each) => name === `sometimes ${each.name}`)
  return probe?.says ?? DISPLAY_NAMES[name] ?? name
}

/** Labels a failed invariant by name and code, and a failed expectation by its quoted text. */
export function failureLabel(name: string): string {
  return name.includes(' ') ? `"${displayName(name)}"` : invariantLabel(name)
}

/** Capitalizes the first word, unless it is an identifier such as `acks=all` or `kafkajs`. */
export function capitalize(text: string): string {
  return text.replace(/^(?!kafkajs|kjs)[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase())
}

/** One line about a check for a replay. `passed` is null if the check did not run. */
export function describeCheck(check: {
  readonly name: string
  readonly passed: boolean | null
  readonly detail: string
}): string {
  const { name, passed, detail } = check
  const result = passed === null ? 'Not checked' : passed ? 'Passed' : 'Failed'
  return `${result}: ${displayName(name)}${detail === '' ? '' : ` (${detail})`}`
}
