import type { SeededRandom } from '@ottla/platform/simulated'

export const DECIMAL = 'DECIMAL(18, 2)'

/** Few values of each type, so that groups, matches and ties are common. The doubles add up without rounding. */
const VALUES = {
  INT: ['0', '1', '2', '3', '-2', '70'],
  BIGINT: ['1', '9007199254740992', '9007199254740993', '-9007199254740993', '4294967296'],
  STRING: ['a', 'ab', 'B', 'Zürich', 'a,"b', '東京'],
  'DECIMAL(18, 2)': ['0.00', '0.10', '0.20', '-19.99', '1000000.05'],
  DOUBLE: ['0', '0.25', '-1.5', '1024'],
  BOOLEAN: ['true', 'false'],
  TIMESTAMP: ['0', '1767225600000', '1767225600001', '4102444800000'],
} as const

export type Type = keyof typeof VALUES
export const TYPES = Object.keys(VALUES) as Type[]

/** A value in the one notation in which the input and the results of both engines are compared. */
export type Cell = string | null

export interface Column {
  readonly name: string
  readonly type: Type
}

export function drawValue(random: SeededRandom, type: Type): string {
  return random.pick<string>(VALUES[type])
}

export function toSqlLiteral(value: string, type: Type): string {
  if (type === 'TIMESTAMP') return `FROM_UNIXTIME(${value})`
  return type === 'STRING' ? `'${value}'` : type === 'INT' ? value : `CAST(${value} AS ${type})`
}

/** SQLite has no decimals, so it computes with hundredths. */
export function toSqliteLiteral(value: Cell, type: Type): string {
  if (value === null) return 'NULL'
  return type === 'STRING' ? `'${value}'` : type === DECIMAL ? value.replace('.', '') : value
}

export function fromSqlite(value: unknown, type: Type): Cell {
  if (value === null) return null
  if (type === DECIMAL) return String(value).replace(/\d+/, (digits) => digits.padStart(3, '0').replace(/..$/, '.$&'))
  return String(type === 'BOOLEAN' ? value !== 0n : value)
}

export function fromOttla(value: unknown, type: Type): Cell {
  return value === null ? null : String(type === 'DOUBLE' ? Number(value) : value)
}
