import { Command, type HelpContext } from 'commander'

/** A command whose `--help` fits on one screen, and whose `--help-all` has the complete lists. */
export class BriefHelpCommand extends Command {
  readonly #briefHelp: (command: Command) => string
  #showsAll = false

  constructor(name: string, briefHelp: (command: Command) => string) {
    super(name)
    this.#briefHelp = briefHelp

    this.option('--help-all', 'show this complete help')
    this.on('option:help-all', () => this.useCompleteHelp().help())
  }

  useCompleteHelp(): this {
    this.#showsAll = true
    return this
  }

  // The function in the parameter's type is commander's deprecated overload.
  override outputHelp(context?: HelpContext | ((text: string) => string)): void {
    const error = typeof context === 'object' && context.error
    if (this.#showsAll) return super.outputHelp({ error })

    const text = `${this.#briefHelp(this)}\n`
    if (error) this.configureOutput().writeErr?.(text)
    else this.configureOutput().writeOut?.(text)
  }
}
