// Generates pipelines of text utilities. `Choices` explains `§` and `¶`.
import type { Choices } from './choices.ts'
import { integer, quote, text } from './language.ts'

const { raw } = String

const NAMES = 'orders Orders payments _schemas user.events a-b B a größe topic10 topic9'

/** A command that prints lines, as a list of topics, a CSV file or a properties file would have. */
function lines(c: Choices): string {
  const number = (): string => c.of([String(c.integer(0, 12)), integer(c), c.word('1.5 007 0.1')])
  const row = c.of([
    () => c.word(NAMES),
    () => `${c.word(NAMES)}:${c.integer(1, 12)}:${c.word('compact delete')}`,
    () => `${c.word(NAMES)},${number()},${c.of(['', 'x y', '"q"'])}`,
    () => `${c.of(['', '  '])}${c.word(NAMES)}${c.of([' ', '\t', '   '])}${number()} end`,
    () => c.of(['# comment', '', `${c.word(NAMES)}=${number()}`, raw`path=/a/b\c`, 'a = b\r']),
    number,
  ])
  const content = c.repeat(0, 6, row).join('\n') + c.of(['\n', '\n', '\n', ''])
  return `printf %s ${quote(content)}`
}

function regex(c: Choices, isExtended: boolean): string {
  const common = raw`o ^o s§ . [0-9] [a-z]* ^§ ^# \. [[:upper:]] [[:space:]]* [^,:]* .* \w \bo \<o \s a.b " \\ ö ^. e*`
  const extended = raw`[0-9]+ (or|order) ^(a|B)§ [a-z]{3} s?: (.)(.) \s+ ([a-z]+)[:,=]([0-9]+)`
  const basic = raw`[0-9]\+ or\|pay [a-z]\{3\} \(.\)\(.\) a+ (a) s\? ^\(.*\):`
  return c.word(c.of([common, isExtended ? extended : basic]))
}

function sed(c: Choices): string {
  const isExtended = c.of([true, false])
  const address = (): string =>
    c.of(['1', '2', '§', '2,3', '2,§', '1!', '1~2', `/${regex(c, isExtended)}/`, '/^o/,/^p/'])
  const substitute = (): string => {
    const search = regex(c, isExtended)
    const hasGroup = search.includes(isExtended ? '(' : raw`\(`)
    const replacement = c.word(
      c.of([raw`X  [&] \& \n \t \\ \" \/ §1 &&`, hasGroup ? raw`\1 <\1>& \1\1` : '_ -']),
    )
    const flags = c.of(['', '', 'g', 'g', '2', 'I', 'p'])
    return `s/${search}/${replacement}/${flags}`
  }
  const command = (): string =>
    c.of([
      substitute,
      substitute,
      substitute,
      () => address() + substitute(),
      () => address() + c.word('d p d ='),
      () =>
        c.word(
          raw`2q y/abc/xyz/ s|/|_|g s#o#0# N;s/\n/,/ :a;N;§!ba;s/\n/,/g 1!G;h;§!d n;d 2{p;p} H;§!d;x`,
        ),
    ])()
  const script = c.of([
    () => quote(command()),
    () => quote(command()),
    () => `-e ${quote(command())} -e ${quote(command())}`,
    () => quote(`${address()}${c.word('a i c')} new line`),
    // After a command that adds a line break, it would never end.
    () => quote(c.of([command(), '§!N;P;D'])),
  ])()
  return `sed ${isExtended ? '-E ' : ''}${c.of(['', '', '', '-n '])}${script}`
}

function awk(c: Choices): string {
  const value = (): string =>
    c.line(raw`
      §${c.word('0 1 2 3 NF')}
      §${c.word('1 2')}
      ${c.word('NR NF n')}
      §2 ${c.word('+ * / % -')} ${c.word('1 3 1000 0.5')}
      §1 "-" §2
      ${c.word('length toupper tolower int')}(§${c.word('0 1 2')})
      substr(§1, ${c.integer(0, 3)}${c.of(['', ', 2'])})
      index(§0, "o")
      split(§0, parts, "${c.word(': , .')}") parts[1]
      (§2 ${c.word('> == <')} ${c.word('5 "5" 1.5')} ? "y" : "n")
      sprintf("%${c.word('5s -5s d 03d .2f x')}", §2)
      match(§0, /[0-9]+/) RLENGTH
      ${c.of(['2 ^ 31', '2 ^ 53', '1e6', '1 / 3', '0.1 + 0.2', '100000 * 100000'])}`)
  const condition = c.of([
    '',
    '',
    '',
    'NR > 1',
    'NF',
    `/${regex(c, true).replace(raw`\b`, '')}/`,
    '§2 > 3',
    '§1 !~ /^o/',
  ])
  const program = c.line(raw`
    ${condition} { print ${value()} }
    ${condition} { print ${value()}, ${value()} }
    ${condition} { printf "%s=%${c.word('s d 5.1f')}\n", ${value()}, ${value()} }
    { printf "{\"id\":%d,\"v\":\"%s\"}\n", NR, §1 }
    { sum += §2 } END { print sum, NR }
    BEGIN { OFS = "|" } { §${c.integer(1, 4)} = ${value()}; print }
    { ${c.word('sub gsub')}(/${regex(c, true).replace(raw`\b`, '')}/, "${c.word(raw`_ [&] \\& \" \\\"`)}"); print }
    !seen[§1]++
    { count[§1]++ } END { for (k in count) total += count[k]; print total }
    { for (i = NF; i > 0; i--) printf "%s ", §i; print "" }
    NR == 2 { exit 3 } { print }
    BEGIN { for (i = 1; i <= 3; i++) print i * ${integer(c)} }`)
  return `awk ${c.of(['', '', '-F: ', '-F, ', "-F '[:,=]' ", '-F= ', '-F. ', raw`-F'\t' `])}-v n=${c.word('5 a 010')} ${quote(program)}`
}

function grep(c: Choices): string {
  const isExtended = c.of([true, false])
  const options = c.repeat(0, 2, () => c.word('-v -i -c -o -n -w -x -q -m1 -A1 -B1'))
  const search = c.of([regex(c, isExtended), regex(c, isExtended), c.word(NAMES)])
  return `grep ${isExtended ? '-E' : c.of(['', '', '-F'])} ${options.join(' ')} ${quote(search)}`
}

function sort(c: Choices): string {
  const options = c.repeat(0, 2, () => c.word('-r -u -f -s'))
  const key = c.of([
    '',
    '',
    '',
    '-n',
    '-n',
    '-V',
    '-k2',
    '-k2,2n',
    '-t: -k2 -n',
    '-t, -k2,2nr -k1,1',
    '-t= -k1,1',
  ])
  return `${c.of(['', 'LC_ALL=C '])}sort ${options.join(' ')} ${key}`
}

function filter(c: Choices): string {
  return c.line(raw`
    cut -d${c.word(': , = .')} -f${c.word('1 2 2- 1,3 -2 3,1')}${c.of(['', '', ' -s'])}
    cut ${c.word('-c1-3 -c2- -c-2 -b1 -f1 -f2')}
    tr ${c.of(['a-z A-Z', "'[:upper:]' '[:lower:]'", raw`'\n' ,`, raw`, '\n'`, '.: _', 'a-e xy', raw`'\012' ' '`])}
    tr ${c.of([raw`-d '\r\n'`, `-d '"'`, "-s ' '", "-d '[:space:]'", "-cd 'a-z0-9'", "-c 'a-z' _", "-s '[:blank:]' ,"])}
    wc ${c.of(['-l', '-l', '-c', '-w', '-m', '', '-lw'])}
    head ${c.of(['-1', '-n 2', '-n 0', '-n -1', '-c 5', '-c -2', ''])}
    tail ${c.of(['-1', '-n 2', '-n +2', '-n 0', '-c 4', '-c +3', ''])}
    uniq ${c.of(['', '-c', '-d', '-u', '-i'])}
    base64 ${c.of(['', '-w0', '-w 8', '| base64 -d'])}
    xargs ${c.of(['', '-n1', '-n2 echo', '-I{} echo "<{}>"', '-r printf "[%s]"', '-L1 echo'])}
    paste ${c.of(['-sd,', '-sd, -', '-s', '- -', '-d: - -'])}
    ${c.word('tac rev nl md5sum sha256sum cat')}
    ${c.of(['cat -n', 'fold -w 4', 'tee f.txt', 'od -An -tx1'])}
    while ${c.of(['', 'IFS=: ', 'IFS=, '])}read -r a b; do echo "§b/§a"; done`)
}

function pipeline(stage: (c: Choices) => string): (c: Choices) => string {
  return (c) => {
    const rest = c.of([[], [], [c.of([filter, filter, sort, grep])(c)]])
    return `${[lines(c), stage(c), ...rest].join(' | ')}; echo "[§?]"`
  }
}

function jq(c: Choices): string {
  const record = (): string =>
    `{"id":${integer(c)},"name":"${c.word(NAMES)}","price":${c.word('1.0 19.90 0.1 1e3 null')},"tags":${c.word(raw`[] ["a","b\n"] ["\u00e9"]`)}}`
  const input = `[${c.repeat(0, 3, record).join(',')}]`
  const program = c.line(raw`
    .
    .[]
    .[] | .${c.word('id name price tags missing tags[0] name.x')}
    .[] | select(.id ${c.word('> == <')} ${integer(c)})
    map(.id ${c.word('+ * / %')} 3)
    ${c.word('length keys add first reverse tojson tostring type flatten paths empty')}
    ${c.word('sort_by group_by unique_by min_by')}(.${c.word('id name')})
    .[] | "\(.name):\(.id)"
    .[] | [.id, .name, .price] | ${c.word('@csv @tsv @sh @json @base64')}
    .[] | {key: .name, value: (. + {extra: §a, n: §n})}
    .[] | .name | ${c.of(['ascii_upcase', 'test("^o")', 'gsub("[.-]"; "_")', 'split(".")', '@uri', '.[1:3]', 'length'])}
    .[] | ${c.of(['del(.tags)', 'to_entries[0]', 'with_entries(select(.value != null))', '.price // "none"', '.id |= tostring'])}
    reduce .[] as §r (0; . + §r.id)
    walk(if type == "number" then -. else . end)
    ${c.of(['env.TOPIC', '§ENV.TOPIC', '1700000000 | todate', '"2024-03-01T10:00:00Z" | fromdate', '" a ", ""', 'error("x")', '.[', '§ARGS.named'])}`)
  const options = c.repeat(0, 2, () => c.word('-c -c -r -r -j -S -e -s -a --tab'))
  const command = `TOPIC=t jq ${options.join(' ')} --arg a ${text(c)} --argjson n ${integer(c)} ${quote(program)}`
  const call = c.of([
    `printf %s ${quote(input)} | ${command}`,
    `${command} <<< ${quote(input)}`,
    `printf %s ${quote(input)} > f.json; ${command} f.json`,
    `${lines(c)} | jq ${c.of(['-R .', '-Rs .', `-Rc 'split(",")'`, '-Rn "[inputs]"', '-c .'])}`,
  ])
  return `${call}; echo "[§?]"`
}

function sources(c: Choices): string {
  const start = BigInt(integer(c)) / 2n
  return c.line(raw`
    seq ${c.of(['', '-w', '-s,', "-s ' '"])} ${c.of(['3', '0', '8 11', '5 -2 0', '-1 1', '0 0.5 2', '0.1 0.1 0.3', '1 25 101'])}
    ${c.of([raw`printf '\xff\0a'`, raw`echo -e '\xc3\xa9\xfe'`, 'echo /wBh | base64 -d'])} ${c.of(['', '| cat', '| head -c 2', '> f.bin; cat f.bin'])} | ${c.of(['base64', 'wc -c', 'md5sum'])}
    seq ${start} ${start + 2n}
    seq -f ${c.word('topic-%g %03g %.1f')} 3
    seq ${c.word('10001 20000 100001')} | ${c.of(['wc -l', 'tail -n 1', "awk '{ s += §1 } END { print s }'", "sed -n '§p'"])}
    ${c.word('basename dirname')} ${c.word('/a/b.json a/b/ b / ./a.b.c')}
    basename /a/b.json ${c.word('.json b.json .txt')}
    date -u -d ${c.word('@0 @1700000000 2024-02-29 2024-03-01T10:00:00Z')} +${c.word('%s %F %Y-%m-%dT%H:%M:%SZ %s%3N %j %H%M %b')}
    printf 'b\na\n' > f.txt; ${c.of(['wc -l f.txt', 'wc -l < f.txt', 'sort f.txt f.txt', 'grep -c a f.txt f.txt', 'head -1 f.txt f.txt', "sed -i 's/a/c/' f.txt; cat f.txt", "awk '{ print FILENAME, FNR }' f.txt"])}`)
}

export const PROGRAMS: Readonly<Record<string, (c: Choices) => string>> = {
  jq,
  sed: pipeline(sed),
  awk: pipeline(awk),
  grep: pipeline(grep),
  sort: pipeline(sort),
  filter: pipeline(filter),
  sources,
}
