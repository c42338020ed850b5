import { Command, InvalidArgumentError, Option } from 'commander'

export function positiveInteger(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Expected a positive integer.')
  return Number(text)
}

export function countOption(flags: string, description: string, defaultValue: number): Option {
  return new Option(flags, description).argParser(positiveInteger).default(defaultValue)
}

/** Parses the arguments of a benchmark whose measurements `--only` selects from `allNames`. */
export function parseMeasurements<Counts extends Record<string, number>>(
  benchmark: string,
  allNames: readonly string[],
  quick: Partial<Counts>,
  counts: readonly Option[],
): { readonly names: readonly string[]; readonly options: Counts } {
  const choices = allNames.join(', ')
  const program = new Command(`npm run bench ${benchmark} --`)
    .option('--only <names>', `a comma-separated subset of ${choices}`, allNames.join())
    .addOption(new Option('--quick', 'small sizes, only to check that it works').implies(quick))
  for (const count of counts) program.addOption(count)
  program.parse(process.argv.slice(3), { from: 'user' })
  const names = program.opts<{ only: string }>().only.split(',')
  const unknown = names.find((name) => !allNames.includes(name))
  if (unknown !== undefined) program.error(`Unknown name "${unknown}": use ${choices}`)
  return { names, options: program.opts<Counts>() }
}
