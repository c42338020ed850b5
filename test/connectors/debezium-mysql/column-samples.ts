/** A column's definition, and SQL literals for its first rows. Later rows have its default. */
type ColumnSample = readonly [definition: string, ...values: string[]]

const MANY_MEMBERS = Array.from({ length: 300 }, (_, index) => `'m${index}'`)

/** Both MySQL and MariaDB accept these. */
export const COMMON_COLUMNS: readonly ColumnSample[] = [
  ['BOOLEAN', 'TRUE', 'FALSE'],
  ['TINYINT', '-128', '127'],
  ['TINYINT UNSIGNED', '0', '255'],
  ['SMALLINT', '-32768', '32767'],
  ['SMALLINT UNSIGNED', '1', '65535'],
  ['MEDIUMINT', '-8388608', '8388607'],
  ['MEDIUMINT UNSIGNED', '1', '16777215'],
  ['INT', '-2147483648', '2147483647'],
  ['INTEGER UNSIGNED', '1', '4294967295'],
  ['INT(5) UNSIGNED ZEROFILL', '42'],
  ['BIGINT', '-9223372036854775808', '9223372036854775807', '9007199254740993', '-1'],
  ['BIGINT UNSIGNED', '9007199254740993', '18446744073709551615', '7'],
  ['FLOAT', '1.1', '-3.4e38'],
  ['FLOAT(7,3)', '1.5', '-1234.25'],
  ['FLOAT(30)', '1.1'],
  ['DOUBLE', '0.1', '-1.7976931348623157e308', '1e-300'],
  ['DOUBLE PRECISION', '2.5'],
  ['DECIMAL', '-9999999999', '0'],
  ['DECIMAL(5,5)', '-0.00001', '0.99999'],
  ['NUMERIC(12,3)', '-123456789.012', '0.5', '1000'],
  ['DECIMAL(65,30)', `${'9'.repeat(35)}.${'9'.repeat(30)}`, `-1000000000.${'0'.repeat(29)}1`],
  ['BIT', '1', '0'],
  ['BIT(11)', "b'10000000011'", '1'],
  ['BIT(64)', '0xFF00000000000001'],
  ['YEAR', '1901', '2155'],
  ['DATE', "'1000-01-01'", "'9999-12-31'", "'0000-00-00'", "'0069-03-01'", "'2024-02-00'"],
  ['TIME', "'00:00:00'", "'23:59:59'"],
  ['TIME(2)', "'01:02:03.04'"],
  ['TIME(6)', "'12:34:56.000001'"],
  ['DATETIME', "'1000-01-01 00:00:01'", "'9999-12-31 23:59:59'", "'0000-00-00 00:00:00'"],
  ['DATETIME(3)', "'1969-12-31 23:59:59.999'", "'2024-03-31 02:30:00.120'"],
  ['DATETIME(6)', "'2024-02-29 12:34:56.123456'", "'1969-12-31 23:59:59.000001'"],
  ['TIMESTAMP NULL', "'1971-01-01 00:00:01'", "'2038-01-18 03:14:07'"],
  ['TIMESTAMP(3) NULL', "'2024-06-01 10:00:00.100'", "'2024-06-01 10:00:00'"],
  ['TIMESTAMP(6) NULL', "'2024-06-01 10:00:00.000001'"],
  ['CHAR(5)', "'ab  '", "''"],
  ['CHAR(200)', "'é日本語😀'"],
  ['VARCHAR(20)', "'a''b\\0\\\\\"😀 '", "''"],
  ['VARCHAR(300)', "REPEAT('ü', 300)"],
  ['VARCHAR(10) CHARACTER SET latin1', "'€œÿ'"],
  ['VARCHAR(10) COLLATE cp1251_bin', "'Жук'"],
  ['VARCHAR(10) CHARACTER SET utf16', "'a😀'"],
  ['VARCHAR(10) CHARACTER SET sjis', "'日本'"],
  ['NVARCHAR(10)', "'ñ'"],
  ['TINYTEXT', "'tiny'"],
  ['TEXT', "'text\\n'"],
  ['MEDIUMTEXT', "REPEAT('m', 70000)"],
  ['LONGTEXT', "'long'"],
  ['BINARY(4)', "x'00ff'", "x'01020304'"],
  ['VARBINARY(8)', "x'00ff8000'", "x''"],
  ['TINYBLOB', "x'01'"],
  ['BLOB', "x'fffe00'"],
  ['LONGBLOB', "x'c328'"],
  ["ENUM('a','b c','it''s','x,y','é')", "'b c'", "'it''s'", "'x,y'", "'é'"],
  [`ENUM(${MANY_MEMBERS.join()})`, "'m299'"],
  ["SET('a','b','c')", "'a,c'", "''"],
  [`SET(${MANY_MEMBERS.slice(0, 64).join()})`, "'m0,m40,m63'"],
  ['POINT', "ST_GeomFromText('POINT(1.5 -2)')", "ST_GeomFromText('POINT(1 2)', 3857)"],
  ['GEOMETRY', "ST_GeomFromText('LINESTRING(0 0,1 1)')"],
  ['POLYGON', "ST_GeomFromText('POLYGON((0 0,1 0,1 1,0 0))')"],
  ['INT NOT NULL DEFAULT -5', '1'],
  ["BIGINT DEFAULT '12'", '1'],
  ['BOOLEAN NOT NULL DEFAULT TRUE'],
  ['DECIMAL(6,2) DEFAULT 1.5'],
  ['DOUBLE DEFAULT 2.5'],
  ["VARCHAR(9) NOT NULL DEFAULT 'none'"],
  ["ENUM('x','y') NOT NULL DEFAULT 'y'"],
  ["BIT(1) DEFAULT b'1'"],
  ["BIT(8) DEFAULT b'101'"],
  ["YEAR DEFAULT '2001'"],
  ["DATE DEFAULT '2001-02-03'"],
  ["DATE NOT NULL DEFAULT '0000-00-00'"],
  ["TIME DEFAULT '01:02:03'"],
  ["DATETIME(6) DEFAULT '2001-02-03 04:05:06.000007'"],
  ["DATETIME NOT NULL DEFAULT '0000-00-00 00:00:00'"],
  ['DATETIME DEFAULT CURRENT_TIMESTAMP'],
  ['DATETIME(3) NOT NULL DEFAULT NOW(3) ON UPDATE NOW(3)'],
  ['TIMESTAMP NULL DEFAULT CURRENT_TIMESTAMP'],
  ['TIMESTAMP(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6)'],
  ['INT DEFAULT (1 + 1)'],
  ['INT AS (id * 2) VIRTUAL'],
  ['INT INVISIBLE', '3'],
]

export const MYSQL_COLUMNS: readonly ColumnSample[] = [
  ...COMMON_COLUMNS,
  [
    'JSON',
    `'{"b": [1, -70000, 1.0, 1e30, -1e-5, true, null, 9007199254740993], "1": {"é\\\\n": "😀\\\\""}}'`,
    "JSON_ARRAY(1.50, DATE '2024-01-02', TIME '01:02:03.5', TIMESTAMP '2024-01-02 03:04:05.000006')",
    "JSON_OBJECT('long', REPEAT('x', 70000), 'n', 70000, 'u', 18446744073709551615)",
    "'null'",
  ],
  ['VECTOR(2)', "STRING_TO_VECTOR('[1.5,-2]')"],
]

/** `time.precision.mode` values other than the default reject or wrap these. */
export const EXTREME_COLUMNS: readonly ColumnSample[] = [
  ['TIME', "'-838:59:59'", "'838:59:59'"],
  ['TIME(6)', "'-00:00:00.000001'", "'-100:02:03.456789'"],
  ['TIME(1)', "'-00:00:01.5'"],
  ['TIME(4)', "'-01:00:00.0001'"],
  ['DATETIME(6)', "'9999-12-31 23:59:59.999999'", "'1000-01-01 00:00:00.000001'"],
  ['TIMESTAMP NULL', "'0000-00-00 00:00:00'"],
  ["TIMESTAMP NOT NULL DEFAULT '0000-00-00 00:00:00'"],
  ['YEAR', '0'],
]

export const SAMPLE_ROWS = 6
/** Permits zero dates, and uses a session time zone that differs from the server's. */
export const LENIENT_SESSION = "SET sql_mode = '', time_zone = '+05:45';"

/** The columns are named `c0`, `c1` and so on, after an `id`. */
export function createSampleTable(table: string, columns: readonly ColumnSample[]): string {
  const definitions = columns.map(([definition], index) => `c${index} ${definition}`)
  return `CREATE TABLE ${table} (id INT PRIMARY KEY, ${definitions.join(', ')});`
}

export function insertSampleRows(table: string, columns: readonly ColumnSample[], firstId = 0) {
  const names = columns.map((_, index) => `c${index}`)
  const rows = Array.from({ length: SAMPLE_ROWS }, (_, row) => {
    const values = columns.map((column) => column[row + 1] ?? 'DEFAULT')
    return `(${firstId + row}, ${values.join()})`
  })
  return `INSERT INTO ${table} (id, ${names.join()}) VALUES ${rows.join()};`
}
