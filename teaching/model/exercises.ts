/** An exercise of `kafkette exercise`, as the lessons present it. */
export interface CourseExercise {
  readonly name: string
  readonly task: string
  /** The lesson that teaches its subject, and then the related lessons that have no exercise. */
  readonly lessons: readonly string[]
}

/** In the order of examples/exercises/exercises.yaml. */
export const COURSE_EXERCISES: readonly CourseExercise[] = [
  {
    name: 'ignored-send',
    task: 'Lose no order when a broker rejects a write.',
    lessons: ['records'],
  },
  {
    name: 'order-by-key',
    task: "Keep each customer's orders in their original order.",
    lessons: ['keys', 'compaction'],
  },
  {
    name: 'rebalance',
    task: 'Lose no order when the group rebalances.',
    lessons: ['groups', 'consumer-protocol'],
  },
  {
    name: 'early-commit',
    task: 'Lose no order when your program is killed.',
    lessons: ['offsets', 'connect'],
  },
  {
    name: 'poison-record',
    task: 'Keep one invalid order from blocking all the others.',
    lessons: ['lag', 'share-groups', 'schemas'],
  },
  {
    name: 'acks',
    task: 'Lose no order when a broker crashes.',
    lessons: ['acks', 'isr', 'failover', 'unclean-election'],
  },
  {
    name: 'retry-duplicates',
    task: 'Write each order exactly once when a connection breaks.',
    lessons: ['idempotence'],
  },
  {
    name: 'transaction',
    task: 'Process each order exactly once when your program is killed.',
    lessons: ['transactions', 'delivery'],
  },
]

export function exerciseOf(lesson: string): CourseExercise | undefined {
  return COURSE_EXERCISES.find(({ lessons }) => lessons.includes(lesson))
}
