/** Maps each scalar type to its wire encoding. Types with the same encoding are compatible. */
export const scalarFamilies = {
  int32: 'varint',
  int64: 'varint',
  uint32: 'varint',
  uint64: 'varint',
  bool: 'varint',
  sint32: 'zigzag',
  sint64: 'zigzag',
  string: 'bytes',
  bytes: 'bytes',
  fixed32: 'fixed32',
  sfixed32: 'fixed32',
  fixed64: 'fixed64',
  sfixed64: 'fixed64',
  float: 'float',
  double: 'double',
} as const

export type Scalar = keyof typeof scalarFamilies

export function isScalar(name: string): name is Scalar {
  return Object.hasOwn(scalarFamilies, name)
}
