import type {
  ConsumerSettings,
  ProducerSettings,
  SandboxAction,
  TopicSettings,
} from '../../model/sandbox.ts'
import { durability, groupDelivery } from '../../../scenarios/simulator/index.ts'
import { findDuplicated, findMissing } from './comparisons.ts'
import { violationOf, type ChallengeEvidence } from './evidence.ts'

export interface Challenge {
  readonly name: string
  readonly title: string
  readonly summary: string
  readonly goal: string
  /** From the vaguest to the solution. */
  readonly hints: readonly string[]
  readonly explanation: string
  readonly topic?: Partial<TopicSettings>
  readonly producer?: Partial<ProducerSettings>
  readonly consumer?: Partial<ConsumerSettings>
  readonly allowed: readonly SandboxAction['kind'][]
  /** Returns the violation that solves the challenge, or null. A `fault-test` must find none. */
  readonly judge: ((evidence: ChallengeEvidence) => string | null) | 'fault-test'
}

const SETTINGS = ['set', 'set-topic', 'send'] as const
/** Erasing every disk would lose any record, and teach nothing. */
const WITHOUT_WIPE: Challenge['allowed'] = [
  ...SETTINGS,
  'add-producer',
  'add-consumer',
  'remove',
  'kill',
  'stop',
  'pause',
  'start',
  'power-cut',
  'lose-responses',
  'cut',
  'heal',
  'repair',
  'elect-preferred',
]

export const CHALLENGES: readonly Challenge[] = [
  {
    name: 'lose-a-record',
    title: 'Lose an acknowledged record',
    summary: 'A broker confirms a write, and the record is gone anyway.',
    goal: 'Make a record disappear from the log after a broker has acknowledged it. With acks=0 no broker responds, so that does not count.',
    hints: [
      'With acks=all, the leader responds only when its followers have the record. Which value makes it respond sooner?',
      'Keep the followers from fetching while the leader still accepts records.',
      'Select producer-1 and set acks=1. Select broker 1 and cut it off from all brokers. Wait two seconds, and kill it with its power button.',
    ],
    explanation:
      'With acks=1, the leader responds before any follower has fetched the record. A follower that lacks the record can still be in the ISR, so it can be elected. When the old leader returns, it truncates its log to match.',
    allowed: WITHOUT_WIPE,
    judge: ({ acknowledged, logs }) =>
      findMissing(
        acknowledged.filter(({ acks }) => acks !== 0),
        logs.flat(),
      ),
  },
  {
    name: 'write-a-duplicate',
    title: 'Write a duplicate',
    summary: 'The application sends a record once, and consumers read it twice.',
    goal: 'Get two copies of one record into the log, below the high watermark. Sending the same text twice makes two records, so that does not count.',
    hints: [
      'A producer retries when it gets no response. It cannot know whether the broker appended the record.',
      'The broker recognizes a retry by its producer ID and sequence number. Which setting adds those?',
      'Select producer-1 and set enable.idempotence=false. Then select broker 1 and choose "Lose responses".',
    ],
    explanation:
      'The leader appended the batch, but its response never arrived, so the producer sent the batch again. With enable.idempotence=true, the batch has a producer ID and a sequence number, and the leader acknowledges the retry without appending it.',
    producer: { rate: '5' },
    allowed: WITHOUT_WIPE,
    judge: ({ logs }) => findDuplicated(logs.flat().filter(({ isCommitted }) => isCommitted)),
  },
  {
    name: 'skip-a-record',
    title: 'Make a group skip a record',
    summary: 'The record is safe in the log, and the group never processes it.',
    goal: 'Make a consumer group process a record although it has never processed an earlier one in the same partition.',
    hints: [
      'After a restart, a consumer continues at the committed offset.',
      'When can the committed offset be ahead of the records that have been processed?',
      'Select consumer-1 and set Commit to "before". Kill it with its power button while it is processing, and start it again.',
    ],
    explanation:
      'The consumer committed the offsets of a poll and was killed before it had processed those records, so its successor started after them. Committing first is at-most-once. Committing after processing is at-least-once: a crash then repeats records instead.',
    consumer: { processing: '500' },
    allowed: WITHOUT_WIPE,
    judge: (evidence) => violationOf(groupDelivery, evidence),
  },
  {
    name: 'defeat-acks-all',
    title: 'Lose a record despite acks=all',
    summary: 'The strongest producer setting depends on the settings of the topic.',
    goal: 'Make a record disappear from the log after it was acknowledged with acks=all.',
    hints: [
      '"All" means all replicas in the ISR. A replica outside the ISR may lack acknowledged records.',
      'The controller leaves a partition without a leader rather than elect such a replica, unless a topic setting allows it.',
      'Under Topics, set unclean.leader.election.enable=true. Kill broker 3 with its power button, and wait until it has left the ISR and more records are acknowledged. Then kill brokers 1 and 2, and start broker 3.',
    ],
    explanation:
      'acks=all promises only that the replicas in the ISR have the record in memory. An unclean election makes a replica from outside the ISR the leader, and the others then truncate their logs to match. A power cut on all of them can lose records too, because Kafka does not fsync each write.',
    allowed: WITHOUT_WIPE,
    judge: (evidence) => violationOf(durability, evidence),
  },
  {
    name: 'survive-the-faults',
    title: 'Survive a series of faults',
    summary: 'Choose the settings with which nothing is lost or duplicated.',
    goal: 'Choose the settings of the producer and the topic, and run the test. It sends records while faults strike, and each record must end up in the log exactly once.',
    hints: [
      'Run the test, and watch at which fault the counters change.',
      'Two producer settings and two topic settings have to change.',
      'Select producer-1 and set acks=all and enable.idempotence=true. Under Topics, set min.insync.replicas=2 and unclean.leader.election.enable=false.',
    ],
    explanation:
      'Idempotence made the retries harmless. acks=all with min.insync.replicas of at least 2 kept the isolated leader from acknowledging records that only it had. Without unclean elections, the partition waited for a complete replica. The price was availability: the producer had to wait and retry.',
    topic: { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' },
    producer: { acks: '1', 'enable.idempotence': 'false' },
    allowed: [...SETTINGS, 'run-test'],
    judge: 'fault-test',
  },
]
