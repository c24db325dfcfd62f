import { type DescEnum, type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf'
import type { SampleLimits } from './sample-limits.ts'

/**
 * Builds a sample message in Protobuf's JSON form, with one item in each list and map, and the first field of each
 * oneof.
 */
export function protobufSample(root: DescMessage, nowMs: number, limits: SampleLimits): unknown {
  const wellKnown = new Map<string, unknown>(
    Object.entries({
      Timestamp: new Date(nowMs).toISOString(),
      Duration: '0s',
      FieldMask: '',
      Any: {},
      Struct: {},
      Value: '',
      ListValue: [],
    }),
  )
  const ofMessage = (message: DescMessage): unknown => {
    const isWellKnown = message.typeName.startsWith('google.protobuf.')
    if (isWellKnown && wellKnown.has(message.name)) return wellKnown.get(message.name)
    if (isWellKnown && message.file.name === 'google/protobuf/wrappers') return ofField(message.fields[0]!)
    const fields = message.members.map((member) => (member.kind === 'oneof' ? member.fields[0]! : member))
    return limits.enter(message, () => Object.fromEntries(fields.map((field) => [field.jsonName, ofField(field)])))
  }
  const ofField = (field: DescField): unknown => {
    const item = field.message ? ofMessage(field.message) : field.enum ? ofEnum(field.enum) : ofScalar(field.scalar)
    if (field.fieldKind === 'list') return item === undefined ? [] : [item]
    return field.fieldKind === 'map' ? { [String(ofScalar(field.mapKey)) || 'key']: item } : item
  }
  return ofMessage(root) ?? {}
}

function ofEnum({ values }: DescEnum): string | undefined {
  return values[0]?.name
}

function ofScalar(type: ScalarType | undefined): unknown {
  if (type === ScalarType.STRING || type === ScalarType.BYTES) return ''
  return type === ScalarType.BOOL ? false : 0
}
