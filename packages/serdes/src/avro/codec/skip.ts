import type { AvroType } from '../type.ts'
import type { AvroInput } from './input.ts'

/** Skips a value for which the reader has no field. */
export function skipValue(type: AvroType, input: AvroInput, depth: number): void {
  switch (type.kind) {
    case 'null':
      break
    case 'boolean':
      input.skipBytes(1)
      break
    case 'int':
    case 'enum':
      input.int()
      break
    case 'long':
      input.long()
      break
    case 'float':
      input.skipBytes(4)
      break
    case 'double':
      input.skipBytes(8)
      break
    case 'string':
    case 'bytes':
      input.skipBytes()
      break
    case 'fixed':
      input.skipBytes(type.size)
      break
    case 'union':
      skipValue(type.branches[input.branch(type.branches.length)]!, input, depth)
      break
    case 'record':
      input.enter(depth, type.fields.length)
      for (const field of type.fields) skipValue(field.type, input, depth + 1)
      break
    case 'array':
    case 'map':
      input.enter(depth, 0)
      for (let count = input.blockCount(); count > 0; count = input.blockCount()) {
        for (; count > 0; count--) {
          if (type.kind === 'map') input.skipBytes()
          skipValue(type.kind === 'map' ? type.values : type.items, input, depth + 1)
        }
      }
  }
}
