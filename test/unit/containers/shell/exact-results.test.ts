// One case for each class of difference from Bash. The expected output is Bash's.
import { expect, it } from 'vitest'
import { runShell } from './run-shell.ts'

const { raw } = String

it.each<[string, string, string]>([
  ['a long range', 'a=({1..20000}); echo ${#a[@]}', '20000'],
  ['a padded negative range', 'echo {-01..1}', '-01 000 001'],
  ['a variable in braces', 'v="a b"; printf "<%s>" {$v,c}', '<a><b><c>'],
  ['a shift', 'echo $((10 << 30))', '10737418240'],
  ['overflow', 'x=9223372036854775807; echo $((x + 1))', '-9223372036854775808'],
  [
    'bases',
    'echo $((16#7fffffffffffffff)) $((2**62 + 010))',
    '9223372036854775807 4611686018427387912',
  ],
  ['an increment', 'a=(9007199254740992); ((a[0]++)); let a[0]+=2; echo $a', '9007199254740995'],
  [
    'a loop',
    'for ((i = 2**53; i < 2**53 + 2; i++)); do echo $i; done',
    '9007199254740992\n9007199254740993',
  ],
  [
    'comparisons',
    'x=9007199254740993; [ $x -gt 9007199254740992 ] && [[ x -gt x-1 ]] && echo y',
    'y',
  ],
  ['the exit code after arithmetic', 'false; echo $((1 << 32)) $?', '4294967296 1'],
  ['an integer variable', 'f() { local -i n=1; n+="1<<32"; echo $n; }; f', '4294967297'],
  ['a function in arithmetic', 'f() { echo 2; }; echo $(($(f) + 1))', '3'],
  ['a loop over the arguments', 'set -- "a b"; for w; do echo "<$w>"; done', '<a b>'],
  ['the number of arguments', 'set -- a b c; echo ${#@}', '3'],
  ['a declared array', 'f() { local a=($1 $(echo c)); echo ${#a[@]}; }; f "a b"', '3'],
  ['a local array', 'f() { local a; a=(1); }; f; echo "<${a[@]}>"', '<>'],
  ['text from read', 'read a <<< größe; mapfile -t b <<< ö; echo ${#a} ${#b[0]}', '5 1'],
  ['an offset before the start', 'v=ab; echo "<${v: -3}>"', '<>'],
  ['a negated set', '[[ A == [!a-z] ]] && echo y', 'y'],
  ['a NUL in a variable', String.raw`printf -v a 'x\0y'; echo $a`, 'x'],
  ['upper case', 'v=größe; echo ${v^^}', 'GRÖßE'],
  ['the longest alternative', '[[ order =~ ^(or|order) ]]; echo $BASH_REMATCH', 'order'],
  ['printf of integers', 'printf "%d %x" 9007199254740993 -1', '9007199254740993 ffffffffffffffff'],
  ['printf of decimals', 'printf "%.0f %g" 2.5 0.00001', '2 1e-05'],
  [
    'binary data',
    raw`printf '\xff' > /tmp/a; cat /tmp/a | base64; echo -ne '\xff' | base64`,
    '/w==\n/w==',
  ],
  ['decoded bytes', 'echo /w== | base64 -d | wc -c', '1'],
  ['an ID in jq', `echo '[9007199254740993]' | jq -c '.[]'`, '9007199254740993'],
  ['sort', raw`printf 'a\nB\nb\nA\n' | LC_ALL=C sort | xargs`, 'A B a b'],
  ['sort by a key', raw`printf 'a  10\nb 9\nc 9\n' | sort -u -k2,2n`, 'b 9\na  10'],
  ['seq', 'seq -w -1 0; seq 9007199254740993 9007199254740993', '-1\n00\n9007199254740993'],
  ['expr', 'expr 9007199254740992 + 1', '9007199254740993'],
  ['the order of fields in cut', 'echo a:b:c | cut -d: -f3,1', 'a:c'],
  ['an offset in tail', 'echo abcde | tail -c +2', 'bcde'],
  ['tr', raw`printf 'ö\n' | tr -c '\012' _`, '__'],
  ['padding', 'echo a | uniq -c; echo a | wc -lw', '      1 a\n      1       1'],
  ['tac', raw`printf 'a\nb' | tac`, 'ba'],
  ['path names', 'dirname /; basename a a', '/\na'],
  ['milliseconds', 'date -u -d @1 +%s%3N', '1000'],
  ['a repetition in grep', raw`echo a12 | grep -o '[0-9]\+'`, '12'],
  ['an extended address in sed', `seq 3 | sed -E '/(1|2)/d'`, '3'],
  ['numbers in awk', `echo 12ms | awk '{ printf "%d %d %.0f", $1, -1.5, 2.5 }'`, '12 -1 2'],
  ['texts in awk', `echo 07 | awk '$1 != "7" { print split($2, parts, ":") }'`, '0'],
])('computes %s', async (_, script, expected) => {
  const outcome = await runShell(script)
  expect(outcome.kind === 'exited' ? outcome.stdout.trimEnd() : outcome).toBe(expected)
})

it.each([
  ['t {1..100001}', 'over 100,000 words'],
  ['t {a,"b,c"}', 'quoted comma'],
  ['v=a; t $v{1,2}', 'extend the name'],
  ['(( !((n++)) ))', 'parentheses'],
  ["v='a b'; t ${v:-'c'}", 'needs double quotes'],
  ["v=' a'; t $(echo b)$v", 'needs double quotes'],
  [`awk 'BEGIN { printf "%d", 2 ^ 60 }'`, 'over 2 ^ 53'],
  ['t $((1 / 0))', 'division by 0'],
  ['declare -i n=2**60', 'declare -i'],
  ['a=(x y); t "${a[@]^^}"', 'case of a list'],
  ['v=a; t ${v/a/&&}', 'unquoted &'],
  [raw`t "$(printf '\xff')"`, 'not UTF-8'],
  ['echo a | LC_ALL=en_US.UTF-8 sort', 'locale'],
  ['date +%-d', '%-'],
  ['echo a | od -An -tx1', '-tx1'],
  ['echo a | grep -c -m1 a', '-c with -m'],
  [raw`echo a | grep '\<a'`, raw`\<`],
  [raw`echo größe | grep -o '\w*e'`, 'the character "ö"'],
  ["echo order | sed -E 's/or|order/x/'", 'an alternative'],
  ["seq 3 | sed '1,2c x'", 'c with a range'],
  ["printf a | sed '1G'", 'final line break'],
  ["awk 'BEGIN { print 2 ^ 60 }'", 'printing'],
  [`echo a | awk '{ gsub(/a*/, "x"); print }'`, 'empty text'],
  [raw`printf 'a b\r\n' | awk '{ print $2 }'`, 'the character'],
])('stops at %s', async (line, reason) => {
  expect(await runShell(`:\n${line}\nt later`)).toMatchObject({
    kind: 'stopped',
    reason: expect.stringContaining(reason),
    at: { line: 2 },
    calls: [],
  })
})
