// One column for each type, with an ordinary value and an extreme one.
type Sample = readonly [type: string, ordinary: string, extreme: string]

export const TYPE_SETUP = `
  CREATE EXTENSION hstore; CREATE EXTENSION citext; CREATE EXTENSION ltree;
  CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy');
  CREATE TYPE pair AS (a int, b text);
  CREATE DOMAIN price AS numeric(8, 2);
  CREATE DOMAIN code AS varchar(5);`

const SAMPLES: readonly Sample[] = [
  ['bool', 't', 'f'],
  ['int2', '7', '-32768'],
  ['int4', '7', '2147483647'],
  ['int8', '9007199254740993', '-9223372036854775808'],
  ['oid', '7', '4294967295'],
  ['float4', '0.1', '3.4e38'],
  ['float8', '0.1', '1.7976931348623157e308'],
  ['numeric(30,10)', '12345678901234567890.0123456789', '-0.0000000001'],
  ['numeric(5)', '12345', '-1'],
  ['numeric', '1.2300', '-123456789012345678901234567890000'],
  ['money', '1234.56', '-92233720368547758.08'],
  ['text', 'Grüße 世界 🦊', `'"\\\n\t`],
  ['varchar(10)', 'abc', ''],
  ['char(4)', 'ab', ''],
  ['"char"', 'a', 'z'],
  ['citext', 'MiXed', ''],
  ['bytea', '\\x00fffbfe80', ''],
  ['bit', '1', '0'],
  ['bit(10)', '1000000011', '0000000001'],
  ['varbit(20)', '101', '0'],
  ['varbit', '100000000', '1'],
  ['date', '2024-02-29', '1900-01-01'],
  ['date', 'infinity', '-infinity'],
  ['time', '13:14:15.123456', '23:59:59.999999'],
  ['time(3)', '13:14:15.12', '00:00:00'],
  ['timetz', '13:14:15.1234+05:45', '00:30:00+02'],
  ['timestamp', '2024-02-29 13:14:15.123456', '9999-12-31 23:59:59.999999'],
  ['timestamp(3)', '2024-02-29 13:14:15.12', '1969-12-31 23:59:59.999'],
  ['timestamp(6)', '1969-12-31 23:59:59.999999', 'infinity'],
  ['timestamp(5)', '2024-02-29 13:14:15', '-infinity'],
  ['timestamp(0)', '2024-02-29 13:14:15', '-infinity'],
  ['timestamptz', '2024-02-29 13:14:15.1234+05:45', '1969-12-31 23:59:59.999999-08'],
  ['timestamptz(3)', '2024-02-29 13:14:15+00', 'infinity'],
  ['timestamptz(0)', '2024-02-29 13:14:00+00', '-infinity'],
  ['interval', '1 year 2 mons 3 days 04:05:06.5', '-1 days -00:00:01.25'],
  ['uuid', '6f1c2a9e-3b7d-4c58-9e21-0a4b5c6d7e8f', '00000000-0000-0000-0000-000000000000'],
  ['json', '{"a":  [1, 9007199254740993]}', 'null'],
  ['jsonb', '{"b": 1, "a": "é"}', '[]'],
  ['xml', '<a>b</a>', 'text'],
  ['hstore', '"a\\"b"=>"c, d"', 'k=>NULL'],
  ['ltree', 'a.b.c', 'a'],
  ['tsvector', 'fat cat', 'a:1'],
  ['inet', '192.0.2.1/24', '2001:db8::1'],
  ['cidr', '192.0.2.0/24', '2001:db8::/32'],
  ['macaddr', '08:00:2b:01:02:03', 'ff:ff:ff:ff:ff:ff'],
  ['macaddr8', '08:00:2b:01:02:03:04:05', 'ff:ff:ff:ff:ff:ff:ff:ff'],
  ['int4range', '[1,5]', 'empty'],
  ['int8range', '[1,)', '(,)'],
  ['numrange', '[1.5,2.50)', 'empty'],
  ['daterange', '[2024-01-01,2024-02-01)', 'empty'],
  ['tsrange', '[2024-01-01 10:00,2024-02-01)', 'empty'],
  ['tstzrange', '[2024-01-01 10:00+02,)', 'empty'],
  ['point', '(1.5,-2)', '(0,0)'],
  ['line', '{1,2,3}', '{0,-1,0}'],
  ['lseg', '[(1,2),(3,4)]', '[(0,0),(0,0)]'],
  ['box', '(1,2),(3,4)', '(0,0),(0,0)'],
  ['path', '[(1,2),(3,4)]', '((1,2),(3,4),(5,0))'],
  ['polygon', '((1,2),(3,4),(5,0))', '((0,0),(1,1),(1,0),(0,0))'],
  ['circle', '<(1,2),3>', '<(0,0),0>'],
  ['mood', 'ok', 'happy'],
  ['pair', '(1,a)', '(,)'],
  ['price', '12.5', '-0.01'],
  ['code', 'ab', ''],
  ['bool[]', '{t,f,NULL}', '{}'],
  ['int2[]', '{1,2}', '{}'],
  ['int4[]', '{1,NULL}', '[0:1]={1,2}'],
  ['int8[]', '{9007199254740993}', '{}'],
  ['float4[]', '{0.1}', '{}'],
  ['float8[]', '{0.1}', '{}'],
  ['numeric(6,2)[]', '{1.5,NULL}', '{}'],
  ['numeric[]', '{1.50}', '{}'],
  ['text[]', '{a,"b,c","NULL",NULL,"\\"\\\\",""}', '{"{x}"}'],
  ['varchar(5)[]', '{a}', '{}'],
  ['bytea[]', '{"\\\\x00ff"}', '{}'],
  ['date[]', '{2024-02-29}', '{}'],
  ['time[]', '{13:14:15}', '{}'],
  ['timetz[]', '{13:14:15+02}', '{}'],
  ['timestamp[]', '{"2024-02-29 13:14:15.123456"}', '{}'],
  ['timestamptz[]', '{"2024-02-29 13:14:15.123456+02"}', '{}'],
  ['uuid[]', '{6f1c2a9e-3b7d-4c58-9e21-0a4b5c6d7e8f}', '{}'],
  ['jsonb[]', '{"{\\"a\\": 1}"}', '{}'],
  ['inet[]', '{192.0.2.1}', '{}'],
  ['int4range[]', '{"[1,3)"}', '{}'],
  ['mood[]', '{ok,sad}', '{}'],
  ['interval[]', '{"1 day"}', '{}'],
]

const nameOf = ([type, ordinary]: Sample) =>
  `c_${type.replace('[]', '_array').replaceAll(/\W/g, '_')}${ordinary === 'infinity' ? '_infinite' : ''}`
const quote = (text: string) => `'${text.replaceAll("'", "''")}'`

/** Adds `constraint` to all but timestamps: in nanoseconds, a delete fails if one is NOT NULL. */
export function createTypesTable(table: string, constraint = ''): string {
  const columns = SAMPLES.map(
    (sample) =>
      `${nameOf(sample)} ${sample[0]} ${/^timestamp(?:\(\d\))?$/.test(sample[0]) ? '' : constraint}`,
  )
  return `CREATE TABLE ${table} (id int PRIMARY KEY, ${columns.join(', ')});`
}

export function insertSample(table: string, id: number, kind: 'ordinary' | 'extreme'): string {
  const values = SAMPLES.map((sample) => quote(sample[kind === 'ordinary' ? 1 : 2]))
  return `INSERT INTO ${table} VALUES (${id}, ${values.join(', ')});`
}

/** Every column has its ordinary value as a literal default. Java overflows on an infinite date. */
export function createDefaultsTable(table: string): string {
  const columns = SAMPLES.filter(([, ordinary]) => ordinary !== 'infinity').map(
    (sample) => `${nameOf(sample)} ${sample[0]} DEFAULT ${quote(sample[1])}`,
  )
  return `CREATE TABLE ${table} (id serial PRIMARY KEY, ${columns.join(', ')},
    big bigserial, at timestamptz DEFAULT now(), local timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP,
    day date DEFAULT CURRENT_DATE, random uuid DEFAULT gen_random_uuid(), negative int DEFAULT -1,
    sum int DEFAULT 1 + 2, lowered text DEFAULT lower('A'), nothing varchar(3) DEFAULT NULL,
    identity int GENERATED BY DEFAULT AS IDENTITY);`
}
