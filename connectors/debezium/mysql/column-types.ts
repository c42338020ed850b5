/** The type codes in a table map event. */
export const Wire = {
  TINY: 1,
  SHORT: 2,
  LONG: 3,
  FLOAT: 4,
  DOUBLE: 5,
  TIMESTAMP: 7,
  LONGLONG: 8,
  INT24: 9,
  DATE: 10,
  TIME: 11,
  DATETIME: 12,
  YEAR: 13,
  VARCHAR: 15,
  BIT: 16,
  TIMESTAMP2: 17,
  DATETIME2: 18,
  TIME2: 19,
  VECTOR: 242,
  JSON: 245,
  DECIMAL: 246,
  ENUM: 247,
  SET: 248,
  BLOB: 252,
  STRING: 254,
  GEOMETRY: 255,
} as const

interface TypeInfo {
  /** The code in `java.sql.Types` that Debezium reports. */
  readonly jdbcType: number
  readonly wire: number
  /** The type's spellings in DDL. */
  readonly names: string
}

export const COLUMN_TYPES = {
  boolean: { jdbcType: 16, wire: Wire.TINY, names: 'BOOL,BOOLEAN' },
  tinyint: { jdbcType: -6, wire: Wire.TINY, names: 'TINYINT,INT1' },
  smallint: { jdbcType: 5, wire: Wire.SHORT, names: 'SMALLINT,INT2' },
  mediumint: { jdbcType: 4, wire: Wire.INT24, names: 'MEDIUMINT,MIDDLEINT,INT3' },
  int: { jdbcType: 4, wire: Wire.LONG, names: 'INT,INTEGER,INT4' },
  bigint: { jdbcType: -5, wire: Wire.LONGLONG, names: 'BIGINT,INT8,SERIAL' },
  float: { jdbcType: 6, wire: Wire.FLOAT, names: 'FLOAT,FLOAT4' },
  double: { jdbcType: 8, wire: Wire.DOUBLE, names: 'DOUBLE PRECISION,DOUBLE,FLOAT8,REAL' },
  /** This is not a DDL type. It describes a REAL column as Debezium does. */
  real: { jdbcType: 7, wire: Wire.DOUBLE, names: '' },
  decimal: { jdbcType: 3, wire: Wire.DECIMAL, names: 'DECIMAL,DEC,FIXED,NUMERIC' },
  bit: { jdbcType: -7, wire: Wire.BIT, names: 'BIT' },
  year: { jdbcType: 4, wire: Wire.YEAR, names: 'YEAR' },
  date: { jdbcType: 91, wire: Wire.DATE, names: 'DATE' },
  time: { jdbcType: 92, wire: Wire.TIME2, names: 'TIME' },
  datetime: { jdbcType: 93, wire: Wire.DATETIME2, names: 'DATETIME' },
  timestamp: { jdbcType: 2014, wire: Wire.TIMESTAMP2, names: 'TIMESTAMP' },
  char: {
    jdbcType: 1,
    wire: Wire.STRING,
    names: 'CHAR,CHARACTER,NCHAR,NATIONAL CHAR,NATIONAL CHARACTER',
  },
  varchar: {
    jdbcType: 12,
    wire: Wire.VARCHAR,
    names:
      'VARCHAR,VARCHARACTER,CHAR VARYING,CHARACTER VARYING,NVARCHAR,NCHAR VARCHAR,NCHAR VARYING,NATIONAL VARCHAR,NATIONAL CHAR VARYING,NATIONAL CHARACTER VARYING',
  },
  text: {
    jdbcType: 12,
    wire: Wire.BLOB,
    names: 'TINYTEXT,TEXT,MEDIUMTEXT,LONGTEXT,LONG VARCHAR,LONG CHAR VARYING,LONG',
  },
  binary: { jdbcType: -2, wire: Wire.STRING, names: 'BINARY' },
  varbinary: { jdbcType: -3, wire: Wire.VARCHAR, names: 'VARBINARY' },
  blob: {
    jdbcType: 2004,
    wire: Wire.BLOB,
    names: 'TINYBLOB,BLOB,MEDIUMBLOB,LONGBLOB,LONG VARBINARY',
  },
  enum: { jdbcType: 1, wire: Wire.ENUM, names: 'ENUM' },
  set: { jdbcType: 1, wire: Wire.SET, names: 'SET' },
  json: { jdbcType: 1111, wire: Wire.JSON, names: 'JSON' },
  vector: { jdbcType: 1111, wire: Wire.VECTOR, names: 'VECTOR' },
  point: { jdbcType: 1111, wire: Wire.GEOMETRY, names: 'POINT' },
  geometry: {
    jdbcType: 1111,
    wire: Wire.GEOMETRY,
    names:
      'GEOMETRY,LINESTRING,POLYGON,MULTIPOINT,MULTILINESTRING,MULTIPOLYGON,GEOMETRYCOLLECTION,GEOMCOLLECTION',
  },
  uuid: { jdbcType: 1111, wire: Wire.STRING, names: 'UUID' },
  /** MariaDB's address types. Debezium omits the columns whose types it does not know. */
  omitted: { jdbcType: 1111, wire: Wire.STRING, names: 'INET4,INET6' },
} as const satisfies Record<string, TypeInfo>

export type MysqlColumnType = keyof typeof COLUMN_TYPES
