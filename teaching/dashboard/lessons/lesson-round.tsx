import type { JSX } from 'preact'
import type { RoundPrompt, RoundResult } from '../../../fixture/observer/model/lesson-state.ts'
import { Form } from '../components/fields.tsx'

interface QuestionProps {
  readonly round: RoundPrompt
  /** Null until the viewer has made it. */
  readonly prediction: string | null
  readonly onPredict: (choice: number) => Promise<unknown>
}

export function Question({ round, prediction, onPredict }: QuestionProps): JSX.Element {
  return (
    <>
      <p>{withCode(round.context)}</p>
      <Form label="Prediction" onSubmit={(values) => onPredict(Number(values('prediction')))}>
        <fieldset disabled={prediction !== null}>
          <legend>{withCode(round.question)}</legend>
          {round.choices.map((choice, index) => (
            <label key={choice}>
              <input
                type="radio"
                name="prediction"
                value={index}
                required
                {...(prediction !== null && { checked: choice === prediction })}
              />
              {choice}
            </label>
          ))}
        </fieldset>
        {prediction === null && <button class="primary">{round.action}</button>}
      </Form>
    </>
  )
}

interface ResultProps {
  readonly round: RoundPrompt
  readonly prediction: string | null
  readonly result: RoundResult
}

export function Result({ round, prediction, result }: ResultProps): JSX.Element {
  const { answer, facts, explanation, otherFaults } = result
  const isRight = prediction === answer
  return (
    <>
      <p class="question">{withCode(round.question)}</p>
      <div class={isRight ? 'outcome right' : 'outcome wrong'} role="group" aria-label="Result">
        <p class="answer">Observed: {answer}</p>
        <p>{isRight ? '✓ Your prediction was right.' : `✗ You predicted: ${prediction}`}</p>
        <ul>
          {facts.map((fact) => (
            <li key={fact}>{withCode(fact)}</li>
          ))}
        </ul>
      </div>
      {otherFaults.length > 0 && (
        <p class="problem">
          Your own faults may have changed the result: {otherFaults.join('; ')}.
        </p>
      )}
      <p>{withCode(explanation)}</p>
    </>
  )
}

function withCode(text: string): readonly (string | JSX.Element)[] {
  return text
    .split('`')
    .map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>))
}
