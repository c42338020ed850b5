// Generates commands that exercise Bash itself. `Choices` explains `§` and `¶`.
import type { Choices } from './choices.ts'

const { raw } = String

const TEXTS = [
  'orders',
  'orders.v1.dlq',
  'Payments-EU_2',
  'a b  c',
  ' padded ',
  '',
  'kafka:9092,kafka-2:9093',
  '/opt/kafka/config/server.properties',
  'retention.ms=604800000',
  'größe',
  '日本語',
  'a*b?[c]',
  'say "hi"',
  "it's",
  raw`back\slash\n`,
  '100%',
  'a&b',
  '-n',
  '007',
  'one¶two',
  'tab\there',
]

export function quote(text: string): string {
  return `'${text.replaceAll("'", raw`'\''`)}'`
}

export function text(c: Choices): string {
  return quote(c.of(TEXTS))
}

export function integer(c: Choices): string {
  return c.of([
    String(c.integer(0, 9)),
    String(c.integer(1, 1000)),
    String(c.integer(-50, 50)),
    c.word('1024 86400000 2147483647 2147483648 4294967296 1700000000000'),
    c.word('9007199254740993 1700000000123456789 9223372036854775807 -9223372036854775807'),
  ])
}

function expression(c: Choices, depth: number): string {
  if (depth === 0) {
    return c.of([
      integer(c),
      integer(c),
      c.word('x y §x §{y} n[1] §{n[2]} n[x%2*0] §{#n[@]} §{unset:-4} unset formula'),
      c.word('0xff 0X7fffffffffffffff 017 2#1011 16#FF 36#z 64#_@ 10#08 18446744073709551617'),
    ])
  }

  const operand = (): string => expression(c, c.integer(0, depth - 1))
  return c.of([
    () => `${operand()} ${c.word('+ - * + - *')} ${operand()}`,
    () => `(${operand()}) ${c.word('/ %')} ${c.word('2 7 -3 1000 1000000 4294967297')}`,
    () => `(${operand()} ${c.word('<< >>')} ${c.integer(0, 63)})`,
    () => `${operand()} ${c.word('& | ^ && || < <= > >= == !=')} ${operand()}`,
    () => `${c.word('- ~ ! +')}(${operand()})`,
    () => `(${c.integer(-3, 10)} ** ${c.integer(0, 64)})`,
    () => `(${operand()} ? ${operand()} : ${operand()})`,
    () => `(${c.word('x y n[0]')} ${c.word('= += -= *= |= &= ^=')} ${operand()})`,
    () => `(${c.word('x++ --y n[1]++ ++x')})`,
    () => `${c.word('§((x+1)) §(echo$IFS"12")')} * ${operand()}`,
  ])()
}

function arithmetic(c: Choices): string {
  const setup = `x=${integer(c)} y=${integer(c)} formula='y + 1'; n=(3 ${integer(c)} ${integer(c)})`
  const value = expression(c, c.integer(1, 3))
  const comparison = `${c.word('-eq -ne -lt -le -gt -ge')} ${c.of([integer(c), '§((x - 1))'])}`
  const use = c.line(raw`
    echo §((${value}))
    echo "value=§(( ${value} ))"
    z=§((${value})); echo "§? §z"
    false; echo "§((${value})) §?"
    (( ${value} )); echo §?
    if (( z = ${value} )); then echo "yes §z"; else echo no; fi
    let "z = ${value.replaceAll('"', '')}" y++; echo §? §z
    declare -i k=${c.integer(0, 99)}; k+=${c.word('1 x 2*3 1024')}; k="k ${c.word('+ * <<')} 30"; echo §k; unset k
    [ "§x" ${comparison} ]; echo §?
    [[ §x ${comparison} ]]; echo §?
    for ((i = x / 2; i < x / 2 + 3; i++)); do echo §i; done
    [ ! "§x" ${comparison} ${c.word('-a -o')} "§y" -gt 0 ]; echo §?
    v=abcdef; echo §{n[(x % 3 + 3) % 3]} §{v:x & 3:y & 3}
    expr ${integer(c)} ${c.word(raw`+ - \* / % \> =`)} ${c.integer(1, 2000)}
    z=§(( §(echo a | grep -c ${c.word('a b')}) + 1 )); echo §? §z`)
  return `${setup}; ${use}; echo §x §y §{n[@]}`
}

function braces(c: Choices): string {
  const range = (): string =>
    c.line(`
      {${c.integer(-3, 5)}..${c.integer(-3, 12)}}
      {${c.integer(0, 20)}..${c.integer(0, 20)}..${c.integer(-4, 4)}}
      {${c.word('01 001 -02 08')}..${c.word('3 10 012')}}
      {${c.word('a c x')}..${c.word('e z')}${c.of(['', '..3'])}}
      {orders,payments,${c.word('x{1,2} "a,b" §v')}}
      {,.dlq}
      ${c.word('{a} {1..} {1..§v} {a..3} {} {9007199254740992..9007199254740995}')}`)
  const long = `{${c.integer(0, 2)}..${c.word('9999 10001 12000 20000')}}`
  return `v=3; ${c.line(raw`
    echo ${range()}
    echo topic-${range()}${c.of(['', range(), '"-a b"'])}
    for i in ${range()}; do echo "<§i>"; done
    printf '[%s]' p${range()} "${range().replaceAll('"', '')}"; echo
    w='a b'; printf '<%s>' {§w,c}${range()}; echo
    ids=(${long}); echo §{#ids[@]} §{ids[-1]}
    printf '%s\n' ${long} | ${c.of(['wc -l', 'tail -n 1', 'md5sum'])}`)}`
}

function pattern(c: Choices): string {
  return c.word(
    raw`* ? . *. .* */ /* :* *: *= [a-z] [!a-z] [[:upper:]] [[:space:]] [0-9]* o a \* "*" \" \\ "§p" §p`,
  )
}

function expansion(c: Choices): string {
  const replacement = c.of(['', '_', 'X Y', '§p', raw`\"`, '"§p"', '[&]', raw`\\`])
  return c.line(`
    §{v}
    §{#v}
    §{${c.word('v u')}${c.word(':- - :+ + :=')}${c.of(['d', '"a b"', '§p', '§{w:-x}', '', "'q'", "''"])}}
    §{v${c.word('# ## % %%')}${pattern(c)}}
    §{v${c.word('# ## % %%')}${pattern(c)}}
    §{v${c.word('/ // /# /%')}${pattern(c).replace('/', '')}/${replacement}}
    §{v//${pattern(c).replace('/', '')}}
    §{v:${c.of(['0', '2', ' -3', '(-1)', '1+1', '40'])}${c.word(':1 :3 :0 :99')}}
    §{v:${c.integer(0, 4)}}
    §{v${c.word('^ ^^ , ,, @U @L @Q')}}
    §{!name}`)
}

function parameters(c: Choices): string {
  const words = c.repeat(1, 2, () => c.of([`"${expansion(c)}"`, `"${expansion(c)}"`, expansion(c)]))
  return raw`v=${text(c)} p=${c.word(`. '?' s`)} name=v; unset u; printf '<%s>' ${words.join(' ')}; echo`
}

function arrays(c: Choices): string {
  const change = c.line(`
    :
    a+=(${text(c)} z)
    a[${c.integer(0, 6)}]=new
    a[0]+=x
    unset 'a[${c.integer(0, 2)}]'
    a=("§{a[@]:1}")
    a=(§{a[*]})
    f() { local b=(§1 "§{a[@]}" §(echo x y)); a=("§{b[@]}"); }; f ${text(c)}
    declare -a a=(${text(c)} "§(echo x y)" {1..2})
    IFS=${c.word(', : .')} read -ra a <<< ${text(c)}
    mapfile -t a < <(printf '%s\\n' "§{a[@]}")
    set -- "§{a[@]}"; shift; a=("§@" "§#")`)
  const use = c.line(`
    "§{a[@]}"
    §{a[@]}
    "§{a[*]}"
    "§{#a[@]}" "§{!a[@]}"
    "§{a[${c.word('0 1 5 1+1')}]}" "§{#a[1]}"
    "§{a[@]:${c.integer(0, 2)}:${c.integer(0, 2)}}"
    "§{a[@]${c.word('/o/0 #? %.* ^^ /#/--topic=')}}"
    "x§{a[@]}y"
    "§(IFS=,; echo "§{a[*]}")"`)
  const key = c.word('orders a.b "a-b" 10')
  return c.of([
    `a=(${c.repeat(1, 4, () => text(c)).join(' ')}); ${change}; printf '<%s>' ${use}; echo`,
    `a=(${c.repeat(2, 4, () => text(c)).join(' ')}); ${change}; printf '<%s>' ${use}; echo`,
    `unset m; declare -A m=([orders]=3 [${key}]=${text(c)}); m[k]=1; ${c.line(`
      echo "§{m[${key}]}" §{#m[@]}
      for k in "§{!m[@]}"; do echo "§k=§{m[§k]}"; done | sort
      k=k; (( m[§k] += 2 )); echo §((m[k] * 2))
      [[ -v m[k] ]] && echo "§{m[none]:-none}"`)}`,
  ])
}

function quoting(c: Choices): string {
  const part = (): string =>
    c.line(raw`
      ${text(c)}
      "§v"
      §v
      "\§v \" \\ \a"
      a\ b\'
      §'${c.word(raw`\t \n \x41 \101 \u00e9 \' \\ \e`)}'
      "§(echo "§v")"
      §(echo §v)
      "${'`echo "a  b"`'}"
      ""
      "'§v'"
      \#~`)
  const words = c.repeat(1, 3, () => c.repeat(1, 2, part).join('')).join(' ')
  return `v=${text(c)}; ${c.line(raw`
    printf '<%s>' ${words}; echo
    echo ${c.of(['', '-n', '-e', '-E', '-ne'])} ${words}
    set -- ${words}; echo §#; for w; do echo "<§w>"; done
    w=${part()}${part()}; echo "§w"`)}`
}

function printf(c: Choices): string {
  const flags = (): string => c.of(['', '', '', '5', '-8', '05', '+', '.3', '10.2'])
  const conversion = (): readonly [string, string] =>
    c.of<readonly [string, string]>([
      [`%${c.of(['', '', '8', '-8', '.3', '10.2'])}s`, text(c)],
      [`%${flags()}${c.word('d d i')}`, c.of([integer(c), integer(c), c.word(`0x1f 010 "'A" ''`)])],
      [`%${c.of(['', '04', '#'])}${c.word('x X o u')}`, integer(c)],
      [
        `%${flags()}${c.word('f f f e g')}`,
        c.word('0 1.5 2.5 0.125 3.14159 -2.675 1e3 1234567.891'),
      ],
      [`%${c.word('b q c')}`, text(c)],
      ['%*d', '6 42'],
    ])
  const conversions = c.repeat(1, 3, conversion)
  const format = conversions.map(([each]) => each + c.word(raw`| , \t %% \" \\ \x41 é`)).join('')
  const values = conversions.map(([, each]) => each).join(' ')
  return c
    .line(raw`
    printf '${format}\n' VALUES
    printf '${format}\n' VALUES VALUES
    printf -- '-${format}\n'
    printf -v out '${format}' VALUES; echo "§out"`)
    .replaceAll('VALUES', () => values)
}

function control(c: Choices): string {
  const test = c.line(raw`
    [ ${c.word('-n -z')} "§v" ]
    [ "§v" ${c.word('= !=')} ${text(c)} ]
    [[ §v ${c.word('== !=')} ${pattern(c)}* ]]
    [[ §v ${c.word('< >')} ${c.word('a P orders')} ]]
    [[ §v =~ ${c.word(raw`^[a-z]+§ ([a-z]+)[.:]([a-z0-9]+) [0-9]{2,} ^(a|or|ord) \. "a*"`)} ]] && echo "§{BASH_REMATCH[@]}"
    { p='^(o|or|[a-z]+)'; [[ §v =~ §p ]]; } && echo "§{BASH_REMATCH[1]}"
    [ -n "§v" -a "§v" != orders ]
    ! echo "§v" | grep -q o`)
  return `v=${text(c)}; ${c.line(raw`
    if ${test}; then echo yes; else echo "no §?"; fi
    ${test} && echo a || echo b
    case §v in ${pattern(c)}) echo 1 ${c.word(';; ;& ;;&')} o*|*:*) echo 2;; *) echo 3;; esac
    for ((i = 0; i < 6; i += ${c.integer(1, 2)})); do ((i == ${c.integer(0, 4)})) && ${c.word('continue break')}; echo §i; done
    for i in 1 2 3; do for j in a b; do [ §i = 2 ] && ${c.word('continue break')} ${c.integer(1, 2)}; echo §i§j; done; done
    i=0; ${c.of(['while [ §i -lt 3 ]', 'until ((i >= 3))'])}; do i=§((i + 1)); echo §i; done
    f() { local v=§1; shift; echo "§v §# §*"; return ${c.word('0 3 256 300')}; }; f §v x "y z"; echo "§? §v"
    f() { (( §1 <= 1 )) && echo 1 || echo §(( §1 * §(f §((§1 - 1))) )); }; f ${c.integer(1, 21)}
    (v=inner; exit ${c.integer(0, 3)}); echo "§? §v"
    n=0; seq 3 | while read -r l; do n=§((n + l)); done; echo §n
    n=0; while read -r l; do n=§((n + l)); done < <(seq 3); echo §n
    (set -e${c.of(['', 'o pipefail', 'u'])}; ${c.of(['false | true', 'false', 'w=§(false)', '((0))', 'false && true', 'echo §none'])}; echo after); echo §?
    true | (exit 3) | ${c.word('true false')}; echo "§? §{PIPESTATUS[*]}"
    ${c.of(['', 'IFS=: ', 'IFS= ', 'IFS=,. '])}read ${c.of(['', '-r', '-r -n 3', '-r -d .'])} first rest <<< "§v"; echo "§?<§first><§rest>"
    set -- -a -b "§v" rest; OPTIND=1; while getopts ab: o; do echo "§o §{OPTARG-}"; done; echo §OPTIND
    echo "§v" | while read -r w; do echo "§{#w} é§w"; [ "§w" = "§v" ]; echo §?; done
    (exit ${c.integer(0, 2)}); [[ §? -eq 0 || §? -eq 1 ]]; echo §?
    eval "w=\§v; echo \"\§w\" ${c.word('{1..2} §((1<<40))')}"
    V="§v" bash -c 'echo "§V|§1"' sh "§v"
    echo "§v" > f.txt; echo more ${c.word('> >>')} f.txt; cat f.txt; echo "§(< f.txt)"
    { echo out; echo err >&2; } ${c.of(['2>&1', '2>/dev/null', '2>&1 >/dev/null'])} | cat`)}`
}

function traps(c: Choices): string {
  const command = (): string =>
    c.line(raw`
      ${c.word('true false')}
      (exit ${c.integer(0, 3)})
      ${c.word('f false')} ${c.word('&& || |')} ${c.word('true false f')}
      ${c.of(['f', '! f', 'w=§(f)', '(f)', 'if f; then false; fi'])}
      ${c.of(['((0))', '[[ a == b ]]', '[ 1 -gt 2 ]', 'read -r w < /dev/null'])}
      for i in 1 2; do f; done
      echo "§? §{PIPESTATUS[*]}"
      ${c.of(['exit 5', ': §{none:?}', 'trap - EXIT', "(trap 'echo inner' EXIT; false)"])}`)
  const options = c.of([':', ':', 'set -e', 'set -E', 'set -Eeo pipefail'])
  const body = c.of(['false; echo in', 'return 2', 'echo in', 'exit 6'])
  const handlers = c.repeat(1, 2, () =>
    c.line(raw`
      trap 'echo "error §?"' ERR
      trap 'echo "exit §?"${c.of(['', '; exit 9', '; false'])}' EXIT`),
  )
  const script = [options, `f() { ${body}; }`, ...handlers, ...c.repeat(1, 3, command)]
  return `(${script.join('; ')}); echo §?`
}

function hereDocument(c: Choices): string {
  const lines = c.repeat(1, 4, () =>
    c.of([
      `{"name": "§v", "size": §((${c.integer(1, 99)} << ${c.integer(0, 40)}))}`,
      raw`\§v \\ \" \n 'single' "double"`,
      `\t  indented ${expansion(c)}`,
      '§(echo "a  b") `echo c`',
      'joined \\\nline',
      '',
      '# {1..3} * ~',
    ]),
  )
  const reader = c.of(['cat', 'cat', 'wc -l', 'while read -r l; do echo "<§l>"; done'])
  const start = c.word(`<<END <<END <<'END' <<-END <<"END"`)
  return `v=${text(c)} p=. name=v; unset u; ${reader} ${start}\n${lines.join('\n')}\nEND`
}

export const LANGUAGE: Readonly<Record<string, (c: Choices) => string>> = {
  arithmetic,
  braces,
  parameters,
  arrays,
  quoting,
  printf,
  control,
  traps,
  hereDocument,
}
