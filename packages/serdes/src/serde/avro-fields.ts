import { DEPTH_MAX, TOO_DEEP } from '../avro/codec/limits.ts'
import { type Branch, branchFinder, branchName, type ValueForm } from '../avro/codec/value-form.ts'
import { type AvroType, fullName, type RecordType, type UnionType } from '../avro/type.ts'
import type { Field, FieldMap, FieldType, MetadataTags, Visit } from './rules/field.ts'

type Owner = Omit<Field, 'type'> | undefined

export interface AvroFieldsOptions {
  readonly form: ValueForm
  readonly metadata: MetadataTags
  /**
   * The schemas whose `confluent:tags` apply to the fields. There can be several, because the reader's schema may lack
   * tags that the writer's schema has.
   */
  readonly tagged: readonly AvroType[]
}

/** Creates the field visitor that rules use for Avro records. Validation is left to the encoder. */
export function avroFields(root: AvroType, { form, metadata, tagged }: AvroFieldsOptions): FieldMap {
  const inline = inlineTags(tagged)
  const finders = new Map<UnionType, (value: unknown) => Branch | undefined>()

  const mapRecord = (type: RecordType, record: Readonly<Record<string, unknown>>, visit: Visit, depth: number) => {
    const copy: Record<string, unknown> = { ...record }
    for (const { name, type: fieldType } of type.fields) {
      if (name in Object.prototype ? !Object.hasOwn(record, name) : !(name in record)) continue
      const path = `${fullName(type)}.${name}`
      const owner = { fullName: path, name, tags: metadata.of(path, inline.get(path)), message: record }
      copy[name] = map(fieldType, record[name], visit, owner, depth)
    }
    return copy
  }

  const map = (type: AvroType, value: unknown, visit: Visit, owner: Owner, depth: number): unknown => {
    if (value === null || value === undefined) return value
    if (depth > DEPTH_MAX) throw new TypeError(TOO_DEEP)
    switch (type.kind) {
      case 'record':
        return typeof value === 'object' ? mapRecord(type, value as Record<string, unknown>, visit, depth + 1) : value
      case 'array':
        if (!Array.isArray(value)) throw new TypeError(`${owner?.fullName ?? 'the value'} is not an array`)
        return value.map((item) => map(type.items, item, visit, owner, depth + 1))
      case 'map': {
        if (typeof value !== 'object') return value
        const entries = Symbol.iterator in value ? [...(value as Map<string, unknown>)] : Object.entries(value)
        return Object.fromEntries(entries.map(([key, item]) => [key, map(type.values, item, visit, owner, depth + 1)]))
      }
      case 'union': {
        if (!finders.has(type)) finders.set(type, branchFinder(type, form))
        const branch = finders.get(type)!(value)
        if (branch === undefined) return value
        const mapped = map(branch.type, branch.value, visit, owner, depth)
        return branch.isWrapped ? { [branchName(branch.type)]: mapped } : mapped
      }
      case 'null':
        return value
      default:
        return owner === undefined ? value : visit(value, { ...owner, type: type.kind.toUpperCase() as FieldType })
    }
  }
  return (value, visit) => map(root, value, visit, undefined, 0)
}

/** Collects the inline tags by full field name. */
function inlineTags(roots: readonly AvroType[]): Map<string, readonly string[]> {
  const found = new Map<string, readonly string[]>()
  const types = new Set(roots)
  for (const type of types) {
    if (type.kind === 'array') types.add(type.items)
    if (type.kind === 'map') types.add(type.values)
    if (type.kind === 'union') for (const branch of type.branches) types.add(branch)
    if (type.kind !== 'record') continue
    for (const field of type.fields) {
      const path = `${fullName(type)}.${field.name}`
      const tags = field.properties.get('confluent:tags')
      if (Array.isArray(tags)) found.set(path, [...(found.get(path) ?? []), ...tags.map(String)])
      types.add(field.type)
    }
  }
  return found
}
