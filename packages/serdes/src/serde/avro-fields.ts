import type { AvroType } from './avro-type.ts'
import type { Field, FieldMap, FieldType, MetadataTags, Visit } from './rules/field.ts'

interface RecordType extends AvroType {
  readonly fields: readonly { readonly name: string; readonly type: AvroType }[]
}

interface UnionType extends AvroType {
  readonly types: readonly AvroType[]
}

type Place = Omit<Field, 'type'> | undefined

const types: Readonly<Record<string, FieldType>> = {
  enum: 'ENUM',
  fixed: 'FIXED',
  string: 'STRING',
  bytes: 'BYTES',
  int: 'INT',
  long: 'LONG',
  'abstract:long': 'LONG',
  float: 'FLOAT',
  double: 'DOUBLE',
  boolean: 'BOOLEAN',
}

/** The fields of records, with the tags that `texts`, the schema and those that it refers to, give them in `confluent:tags`. */
export function avroFields(type: AvroType, texts: readonly string[], metadata: MetadataTags): FieldMap {
  const inline = new Map<string, readonly string[]>()
  for (const text of texts) collectTags(JSON.parse(text), '', inline)
  const map = (one: AvroType, value: unknown, visit: Visit, place: Place): unknown => {
    if (value === null || value === undefined) return value
    switch (one.typeName) {
      case 'record': {
        const record = value as Readonly<Record<string, unknown>>
        const copy: Record<string, unknown> = { ...record }
        for (const { name, type: fieldType } of (one as RecordType).fields) {
          if (!Object.hasOwn(record, name)) continue
          const fullName = `${one.name}.${name}`
          const tags = metadata.of(fullName, inline.get(fullName))
          copy[name] = map(fieldType, record[name], visit, { fullName, name, tags, message: value })
        }
        return copy
      }
      case 'array':
        return (value as readonly unknown[]).map((item) =>
          map((one as never as { itemsType: AvroType }).itemsType, item, visit, place),
        )
      case 'map': {
        const { valuesType } = one as never as { valuesType: AvroType }
        return Object.fromEntries(
          Object.entries(value).map(([key, item]) => [key, map(valuesType, item, visit, place)]),
        )
      }
      case 'union:unwrapped': {
        const branch = (one as UnionType).types.find((candidate) => candidate.isValid(value))
        return branch === undefined ? value : map(branch, value, visit, place)
      }
      case 'union:wrapped': {
        const [[name = '', inner] = []] = Object.entries(value)
        const branch = (one as UnionType).types.find(({ branchName }) => branchName === name)
        return branch === undefined ? value : { [name]: map(branch, inner, visit, place) }
      }
      default: {
        const fieldType = types[one.typeName]
        return place === undefined || fieldType === undefined ? value : visit(value, { ...place, type: fieldType })
      }
    }
  }
  return (value, visit) => map(type, value, visit, undefined)
}

function collectTags(schema: unknown, outer: string, found: Map<string, readonly string[]>): void {
  if (Array.isArray(schema)) for (const one of schema) collectTags(one, outer, found)
  if (typeof schema !== 'object' || schema === null || Array.isArray(schema)) return
  const { type, items, values, fields, name = '', namespace } = schema as Readonly<Record<string, unknown>>
  for (const one of [items, values, typeof type === 'object' ? type : undefined]) collectTags(one, outer, found)
  if (!Array.isArray(fields)) return
  const space = String(name).includes('.') ? String(name).replace(/\.[^.]*$/, '') : String(namespace ?? outer)
  const fullName = String(name).includes('.') || space === '' ? String(name) : `${space}.${name}`
  for (const field of fields as readonly Readonly<Record<string, unknown>>[]) {
    const tags = field['confluent:tags']
    if (Array.isArray(tags)) found.set(`${fullName}.${field.name}`, tags.map(String))
    collectTags(field.type, space, found)
  }
}
