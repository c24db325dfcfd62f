import { ConfigError } from '@ottla/connect'
import type { AvroOutput } from '@ottla/connect/formats'
import { type AvroType, type Json, JsonNumber } from '@ottla/serdes/formats'

/** Encodes a JSON literal from a schema, such as one of its `options`, as Avro. */
export function writeConstant(type: AvroType, json: Json, output: AvroOutput): void {
  if (!fits(type, json)) throw new ConfigError(`an option is not a valid ${type.kind}`)
  switch (type.kind) {
    case 'null':
      break
    case 'boolean':
      output.byte(Number(json))
      break
    case 'int':
    case 'long':
      output.long(BigInt((json as JsonNumber).text))
      break
    case 'float':
    case 'double':
      output[type.kind](Number((json as JsonNumber).text))
      break
    case 'string':
      output.string(json as string)
      break
    case 'bytes':
    case 'fixed':
      output[type.kind === 'bytes' ? 'bytes' : 'raw'](Buffer.from(json as string, 'latin1'))
      break
    case 'enum':
      output.long(type.symbols.indexOf(json as string))
      break
    case 'union': {
      const index = type.branches.findIndex((branch) => fits(branch, json))
      output.long(index)
      writeConstant(type.branches[index]!, json, output)
      break
    }
    case 'record':
      for (const { name, type: inner, defaultValue } of type.fields)
        writeConstant(inner, (json as Map<string, Json>).get(name) ?? defaultValue ?? null, output)
      break
    case 'array':
    case 'map':
      for (const [key, item] of (json as Map<string, Json>).entries()) {
        output.long(1)
        if (type.kind === 'map') output.string(key)
        writeConstant(type.kind === 'map' ? type.values : type.items, item, output)
      }
      output.long(0)
  }
}

function fits(type: AvroType, json: Json): boolean {
  if (type.kind === 'union') return type.branches.some((branch) => fits(branch, json))
  if (json instanceof JsonNumber) return /float|double/.test(type.kind) || (json.isWhole && /int|long/.test(type.kind))
  if (json instanceof Map) return type.kind === 'record' || type.kind === 'map'
  if (typeof json !== 'string')
    return type.kind === (json === null ? 'null' : Array.isArray(json) ? 'array' : 'boolean')
  if (type.kind === 'enum') return type.symbols.includes(json)
  return type.kind === 'fixed' ? json.length === type.size : type.kind === 'string' || type.kind === 'bytes'
}
