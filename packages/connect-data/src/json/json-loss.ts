import { Decimal } from '../values/decimal.ts'
import { type ConnectSchema, logicalTypeOf } from '../values/schema.ts'
import type { ConnectValue } from '../values/value.ts'
import { type JsonNode, Numeral } from './json-node.ts'

/** Whether lenient reading has kept the meaning of a node. A float may be rounded, but not to zero or infinity. */
export function isPreserved(node: JsonNode | undefined, value: ConnectValue, schema: ConnectSchema): boolean {
  const { type } = schema
  if (type === 'array') return Array.isArray(node)
  if (type === 'struct' || type === 'map' || type === 'bytes' || type === 'string') return value !== null
  if (value instanceof Decimal) return true
  if (logicalTypeOf(schema) !== undefined) return !(node instanceof Numeral) || isSameNumber(node, node.toInt64())
  if (!(node instanceof Numeral) && typeof node !== 'number') return node === String(value)
  if (type === 'boolean') return node === Number(value)
  if (type.startsWith('float') && value !== 0) return Number.isFinite(value)
  return node instanceof Numeral ? isSameNumber(node, value as number | bigint) : node === value
}

export function isSameNumber(node: Numeral, value: number | bigint): boolean {
  if (node.text === String(value)) return true
  // These checks come first, because rescaling takes time in proportion to the exponent.
  if (Number(value) === 0) return !/^[^eE]*[1-9]/.test(node.text)
  if (node.toNumber() !== Number(value)) return false
  const exact = node.toDecimal()
  return exact !== undefined && Decimal.parse(String(value))?.withScale(exact.scale)?.unscaled === exact.unscaled
}

/** Returns a value that differs from the result of lenient reading, even after a cast or the rounding of a time. */
export function alterValue(value: ConnectValue, type: ConnectSchema['type']): ConnectValue {
  if (type === 'boolean') return !value
  if (type === 'string') return '\0'
  if (type === 'bytes') return Buffer.of(0)
  if (Array.isArray(value)) return [...value, null]
  if (value instanceof Date) return new Date(value.getTime() < 0 ? 1e12 : -1e12)
  return Number(value) < 0 ? 0 : type === 'int8' || type === 'int16' ? -127 : -123_456_789
}
