import { logicalTypeOf } from '../avro/codec/logical-type.ts'
import { type AvroType, fullName, isNamed } from '../avro/type.ts'
import { SAMPLE_UUID, type SampleLimits } from './sample-limits.ts'

const FIXED_BYTES_MAX = 1_024

/**
 * Builds a sample value in readable Avro JSON, with one item in each array and map, and the first non-null branch of
 * each union.
 */
export function avroSample(root: AvroType, nowMs: number, limits: SampleLimits): unknown {
  const now = new Date(nowMs).toISOString()
  const sample = (type: AvroType): unknown => {
    const logical = sampleOfLogicalType(type, now)
    if (logical !== undefined) return logical
    switch (type.kind) {
      case 'null':
        return null
      case 'boolean':
        return false
      case 'int':
      case 'long':
      case 'float':
      case 'double':
        return 0
      case 'string':
      case 'bytes':
        return ''
      case 'fixed':
        return '\0'.repeat(Math.min(type.size, FIXED_BYTES_MAX))
      case 'enum':
        return type.defaultSymbol ?? type.symbols[0]
      case 'array':
        return [sample(type.items)].filter((item) => item !== undefined)
      case 'map':
        return { key: sample(type.values) }
      case 'record':
        return limits.enter(type, () =>
          Object.fromEntries(type.fields.map((field) => [field.name, sample(field.type)])),
        )
      case 'union':
        for (const branch of type.branches) {
          const value = sample(branch)
          if (value === undefined || value === null) continue
          const isOnlyChoice = type.branches.filter(({ kind }) => kind !== 'null').length === 1
          return isOnlyChoice ? value : { [isNamed(branch) ? fullName(branch) : branch.kind]: value }
        }
        return null
    }
  }
  return sample(root)
}

function sampleOfLogicalType(type: AvroType, now: string): string | number | undefined {
  if (type.kind === 'union') return undefined
  const name = String(type.properties.get('logicalType'))
  if (name === 'uuid' && type.kind === 'string') return SAMPLE_UUID
  if (logicalTypeOf(type) === undefined) return undefined
  if (name === 'decimal') return 0
  if (name === 'uuid') return SAMPLE_UUID
  if (name === 'date') return now.slice(0, 10)
  if (name.startsWith('time-')) return now.slice(11, -1)
  if (name.startsWith('timestamp-')) return now
  return name.startsWith('local-timestamp-') ? now.slice(0, -1) : undefined
}
