import {
  clone,
  type DescField,
  type DescFile,
  type DescMessage,
  getExtension,
  hasExtension,
  type Message,
  ScalarType,
} from '@bufbuild/protobuf'
import type { FieldMap, FieldType, MetadataTags, Visit } from './rules/field.ts'

type Values = Record<string, unknown>

/**
 * Creates the field visitor that rules use for Protobuf messages, with tags from `confluent.field_meta`. Maps are
 * skipped, as in Confluent's serdes.
 */
export function protobufFields(message: DescMessage, metadata: MetadataTags): FieldMap {
  const meta = extensionOf(message.file)
  const tagsOf = ({ proto: { options } }: DescField): readonly string[] => {
    if (meta === undefined || options === undefined || !hasExtension(options, meta)) return []
    return (getExtension(options, meta) as unknown as { readonly tags: readonly string[] }).tags
  }
  const map = (desc: DescMessage, values: Values, visit: Visit): void => {
    for (const field of desc.fields) {
      const { name, localName, oneof } = field
      const choice = oneof === undefined ? undefined : (values[oneof.localName] as Values)
      const [owner, key] = choice === undefined ? [values, localName] : [choice, 'value']
      const value = owner[key]
      if (value === undefined || (choice !== undefined && choice.case !== localName) || field.fieldKind === 'map')
        continue
      const change = (one: unknown): unknown => {
        if (field.message !== undefined) {
          map(field.message, one as Values, visit)
          return one
        }
        const fullName = `${desc.typeName}.${name}`
        const tags = metadata.of(fullName, tagsOf(field))
        return visit(one, { fullName, name, tags, message: values, type: typeOf(field) })
      }
      owner[key] = Array.isArray(value) ? value.map(change) : change(value)
    }
  }
  return (value, visit) => {
    const copy = clone(message, value as Message)
    map(message, copy as unknown as Values, visit)
    return copy
  }
}

function extensionOf(file: DescFile) {
  const meta = file.dependencies.find(({ proto }) => proto.name === 'confluent/meta.proto')
  return meta?.extensions.find(({ name }) => name === 'field_meta')
}

const wide = new Set([ScalarType.INT64, ScalarType.UINT64, ScalarType.SINT64, ScalarType.FIXED64, ScalarType.SFIXED64])

function typeOf({ scalar }: DescField): FieldType {
  if (scalar === undefined) return 'ENUM'
  if (wide.has(scalar)) return 'LONG'
  const others = {
    [ScalarType.STRING]: 'STRING',
    [ScalarType.BYTES]: 'BYTES',
    [ScalarType.BOOL]: 'BOOLEAN',
    [ScalarType.FLOAT]: 'FLOAT',
    [ScalarType.DOUBLE]: 'DOUBLE',
  } as Partial<Record<ScalarType, FieldType>>
  return others[scalar] ?? 'INT'
}
