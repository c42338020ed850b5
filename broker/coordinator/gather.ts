/**
 * Collects `count` indexed results in any order, then calls `done` once. If `count` is 0, `done` is
 * called immediately.
 */
export function gather<Answer>(
  count: number,
  done: (answers: readonly Answer[]) => void,
): (index: number, answer: Answer) => void {
  const answers: Answer[] = []
  let missing = count
  if (count === 0) done(answers)
  return (index, answer) => {
    answers[index] = answer
    missing -= 1
    if (missing === 0) done(answers)
  }
}
