import type { Cell, Row } from './cells.ts'
import type { StructField, StructType } from './metadata.ts'

/** A primitive field that is not inside a list or a map. */
export interface Column {
  readonly id: number
  /** The names from the top level to the field, joined with dots. */
  readonly name: string
  readonly type: string
  read(row: Row): Cell
}

export function listColumns({ fields }: StructType): Column[] {
  return fields.flatMap(({ id, name, type }, index): Column[] => {
    if (typeof type === 'string') return [{ id, name, type, read: (row) => row[index]! }]
    if (type.type !== 'struct') return []
    return listColumns(type).map((inner) => ({
      ...inner,
      name: `${name}.${inner.name}`,
      read: (row) => (row[index] === null ? null : inner.read(row[index] as Row)),
    }))
  })
}

/** Returns a struct with only the given columns. */
export function selectColumns(struct: StructType, ids: readonly number[]): StructType {
  const fields = struct.fields.flatMap((field): StructField[] => {
    if (ids.includes(field.id)) return [field]
    if (typeof field.type === 'string' || field.type.type !== 'struct') return []
    const type = selectColumns(field.type, ids)
    return type.fields.length > 0 ? [{ ...field, type }] : []
  })
  return { type: 'struct', fields }
}

/** Returns the fields of a struct, the element of a list, or the key and the value of a map. */
export function childrenOf(type: StructField['type']): readonly StructField[] {
  if (typeof type === 'string') return []
  if (type.type === 'struct') return type.fields
  if (type.type === 'list')
    return [{ id: type['element-id'], name: 'element', required: type['element-required'], type: type.element }]
  return [
    { id: type['key-id'], name: 'key', required: true, type: type.key },
    { id: type['value-id'], name: 'value', required: type['value-required'], type: type.value },
  ]
}
