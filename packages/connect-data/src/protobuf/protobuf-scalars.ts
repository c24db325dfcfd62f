import { ScalarType as Protobuf } from '@bufbuild/protobuf'
import { type BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import type { scalarTypes } from '../scalars/scalar-type.ts'

interface Scalar {
  /** The name in a .proto file, which is also the method of `BinaryWriter`. */
  readonly name: keyof BinaryWriter
  readonly type: keyof typeof scalarTypes
  readonly wireType: WireType
}

const { Varint, Bit32, Bit64, LengthDelimited } = WireType

export const protobufScalars = {
  [Protobuf.INT32]: { name: 'int32', type: 'int32', wireType: Varint },
  [Protobuf.SINT32]: { name: 'sint32', type: 'int32', wireType: Varint },
  [Protobuf.SFIXED32]: { name: 'sfixed32', type: 'int32', wireType: Bit32 },
  [Protobuf.UINT32]: { name: 'uint32', type: 'uint32', wireType: Varint },
  [Protobuf.FIXED32]: { name: 'fixed32', type: 'uint32', wireType: Bit32 },
  [Protobuf.INT64]: { name: 'int64', type: 'int64', wireType: Varint },
  [Protobuf.SINT64]: { name: 'sint64', type: 'int64', wireType: Varint },
  [Protobuf.SFIXED64]: { name: 'sfixed64', type: 'int64', wireType: Bit64 },
  [Protobuf.UINT64]: { name: 'uint64', type: 'uint64', wireType: Varint },
  [Protobuf.FIXED64]: { name: 'fixed64', type: 'uint64', wireType: Bit64 },
  [Protobuf.FLOAT]: { name: 'float', type: 'float32', wireType: Bit32 },
  [Protobuf.DOUBLE]: { name: 'double', type: 'float64', wireType: Bit64 },
  [Protobuf.BOOL]: { name: 'bool', type: 'boolean', wireType: Varint },
  [Protobuf.STRING]: { name: 'string', type: 'string', wireType: LengthDelimited },
  [Protobuf.BYTES]: { name: 'bytes', type: 'bytes', wireType: LengthDelimited },
} as const satisfies Record<Protobuf, Scalar>
