import type { JSX, TargetedKeyboardEvent } from 'preact'
import { useId, useState } from 'preact/hooks'
import { CODE_LANGUAGES, type CodeLanguage, type RoundCode } from '../../model/round-code.ts'
import { CopyButton, Dialog, withStorage } from '../../../dashboard/app/index.ts'
import { highlight } from './highlight.ts'

const STORAGE_KEY = 'kafkette-code-language'
const TITLES: Readonly<Record<CodeLanguage, string>> = {
  javascript: 'JavaScript',
  python: 'Python',
  java: 'Java',
}

/** A round's client code, in the language that the student chose last. */
export function ClientCode({ code = {} }: { readonly code?: RoundCode }): JSX.Element | null {
  const panelId = useId()
  const [chosen, setChosen] = useState(() => withStorage((storage) => storage.getItem(STORAGE_KEY)))
  const [isProgramOpen, setProgramOpen] = useState(false)

  const languages = CODE_LANGUAGES.filter((each) => code[each] !== undefined)
  const language = languages.find((each) => each === chosen) ?? languages[0]
  if (language === undefined) return null

  const sample = code[language] ?? ''
  const { lines, program } = typeof sample === 'string' ? { lines: sample, program: null } : sample
  const choose = (next: CodeLanguage): void => {
    setChosen(next)
    withStorage((storage) => storage.setItem(STORAGE_KEY, next))
  }

  return (
    <div class="client-code" role="group" aria-label="Client code">
      <LanguageTabs languages={languages} current={language} panelId={panelId} onChoose={choose} />
      <div id={panelId} role="tabpanel" aria-label={TITLES[language]}>
        <Listing text={lines} language={language} />
        <div class="code-actions">
          <CopyButton key={lines} text={lines} label="Copy code" />
          {program !== null && (
            <button type="button" class="quiet" onClick={() => setProgramOpen(true)}>
              Full program
            </button>
          )}
        </div>
      </div>
      {isProgramOpen && program !== null && (
        <Dialog
          title={`Full program in ${TITLES[language]}`}
          class="wide"
          onClose={() => setProgramOpen(false)}
        >
          <div>
            <CopyButton text={program} label="Copy program" />
          </div>
          <Listing text={program} language={language} />
        </Dialog>
      )}
    </div>
  )
}

interface LanguageTabsProps {
  readonly languages: readonly CodeLanguage[]
  readonly current: CodeLanguage
  readonly panelId: string
  readonly onChoose: (language: CodeLanguage) => void
}

function LanguageTabs({ languages, current, panelId, onChoose }: LanguageTabsProps): JSX.Element {
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLElement>): void => {
    const index = languages.indexOf(current)
    const target = { ArrowLeft: index - 1, ArrowRight: index + 1, Home: 0, End: -1 }[event.key]
    if (target === undefined || event.altKey || event.metaKey) return

    // The playground uses the same keys to control time.
    event.preventDefault()
    event.stopPropagation()

    const tab = [...event.currentTarget.querySelectorAll('button')].at(target % languages.length)
    tab?.focus()
    tab?.click()
  }

  return (
    <div role="tablist" aria-label="Language" onKeyDown={onKeyDown}>
      {languages.map((language) => (
        <button
          key={language}
          type="button"
          role="tab"
          aria-selected={language === current}
          aria-controls={panelId}
          tabIndex={language === current ? 0 : -1}
          onClick={() => onChoose(language)}
        >
          {TITLES[language]}
        </button>
      ))}
    </div>
  )
}

interface ListingProps {
  readonly text: string
  readonly language: CodeLanguage
}

/** A long line wraps below its own indentation, so a narrow column needs no scrolling. */
function Listing({ text, language }: ListingProps): JSX.Element {
  return (
    <pre translate={false}>
      {text.split(/(?<=\n)/).map((line, number) => (
        <span key={number} style={{ '--indent': line.search(/[^ ]|$/) }}>
          {highlight(line, language).map((token, index) => (
            <span key={index} data-token={token.kind}>
              {token.text}
            </span>
          ))}
        </span>
      ))}
    </pre>
  )
}
