import type { JSX } from 'preact'
import type { Term } from '../../model/glossary.ts'
import type { RoundPrompt, RoundResult } from '../../model/lesson-state.ts'
import { Form } from '../../../dashboard/app/index.ts'
import { TermList } from './term-list.tsx'

interface QuestionProps {
  readonly round: RoundPrompt
  /** The terms that the question introduces. */
  readonly terms: readonly Term[]
  /** Null until the viewer has made a prediction. */
  readonly prediction: string | null
  readonly onPredict: (choice: number) => Promise<unknown>
  /** Replaces the button while the action runs. */
  readonly status: JSX.Element
}

export function Question({
  round,
  terms,
  prediction,
  onPredict,
  status,
}: QuestionProps): JSX.Element {
  return (
    <>
      <TermList terms={terms} />
      <p class="context">{withCode(round.context)}</p>
      <div class="guide-action prediction">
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
          {prediction === null ? <button class="primary">{round.action}</button> : status}
        </Form>
      </div>
    </>
  )
}

interface ResultProps {
  readonly round: RoundPrompt
  /** The terms that the result introduces. */
  readonly terms: readonly Term[]
  readonly prediction: string | null
  readonly result: RoundResult
}

export function Result({ round, terms, prediction, result }: ResultProps): JSX.Element {
  const { answer, facts, explanation, otherFaults } = result
  const isRight = prediction === answer

  return (
    <div class="result" role="group" aria-label="Result">
      <div class={isRight ? 'callout good' : 'callout warn'}>
        <p class="question">{withCode(round.question)}</p>
        <p class="answer">Observed: {answer}</p>
        <p>{isRight ? '✓ Your prediction was right.' : `✗ You predicted: ${prediction}`}</p>
      </div>
      {otherFaults.length > 0 && (
        <p class="problem">
          Your own faults may have changed this result: {otherFaults.join('; ')}.
        </p>
      )}
      <TermList terms={terms} />
      <p class="explanation">{withCode(explanation)}</p>
      <ul class="muted">
        {facts.map((fact, index) => (
          <li key={index}>{withCode(fact)}</li>
        ))}
      </ul>
    </div>
  )
}

function withCode(text: string): readonly (string | JSX.Element)[] {
  return text
    .split('`')
    .map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>))
}
