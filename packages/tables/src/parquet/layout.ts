import type { SchemaElement } from 'hyparquet-writer'
import { type Primitive, parsePrimitive } from '../format/cells.ts'
import { childrenOf } from '../format/columns.ts'
import type { StructField, StructType } from '../format/metadata.ts'

/** A field with its Parquet levels. A map is laid out like a list of required structs. */
export interface LayoutNode {
  readonly kind: 'struct' | 'list' | Primitive['storage']
  readonly isOptional: boolean
  /** The definition level at which the field is not null. */
  readonly definition: number
  /** The number of lists around the field. */
  readonly repetition: number
  readonly children: readonly LayoutNode[]
  /** The range of the leaves below the field. */
  readonly firstLeaf: number
  readonly endLeaf: number
  readonly sizeBytes: number
}

export interface Leaf {
  readonly id: number
  readonly path: string[]
  readonly type: Primitive
  readonly element: SchemaElement
  readonly definition: number
  readonly repetition: number
}

/** An Iceberg schema as Parquet stores it. */
export interface Layout {
  readonly root: LayoutNode
  readonly leaves: readonly Leaf[]
  readonly elements: SchemaElement[]
}

export function createLayout(schema: StructType): Layout {
  const leaves: Leaf[] = []
  const elements: SchemaElement[] = [{ name: 'table', num_children: schema.fields.length }]

  function visit(
    { id, name, required, type }: StructField,
    parent: string[],
    outer: number,
    repetition: number,
  ): LayoutNode {
    const path = [...parent, name]
    const definition = required ? outer : outer + 1
    const levels = { isOptional: !required, definition, repetition, firstLeaf: leaves.length }
    const base = { name, field_id: id, repetition_type: required ? 'REQUIRED' : 'OPTIONAL' } as const
    if (typeof type === 'string') {
      const primitive = parsePrimitive(type)
      const element = { ...base, type: primitive.storage, ...annotate(primitive) }
      if (primitive.storage === 'FIXED_LEN_BYTE_ARRAY') element.type_length = primitive.sizeBytes
      elements.push(element)
      leaves.push({ id, path, type: primitive, element, definition, repetition })
      return node(primitive.storage, levels, [], primitive.sizeBytes)
    }
    const fields = childrenOf(type)
    if (type.type === 'struct') {
      elements.push({ ...base, num_children: fields.length })
      return node(
        'struct',
        levels,
        fields.map((field) => visit(field, path, definition, repetition)),
      )
    }
    const [annotation, group] = type.type === 'list' ? (['LIST', 'list'] as const) : (['MAP', 'key_value'] as const)
    elements.push({ ...base, num_children: 1, converted_type: annotation, logical_type: { type: annotation } })
    elements.push({ name: group, repetition_type: 'REPEATED', num_children: fields.length })
    const children = fields.map((field) => visit(field, [...path, group], definition + 1, repetition + 1))
    return node(
      'list',
      levels,
      type.type === 'list' ? children : [node('struct', { ...levels, isOptional: false }, children)],
    )
  }

  type Levels = Pick<LayoutNode, 'isOptional' | 'definition' | 'repetition' | 'firstLeaf'>
  function node(kind: LayoutNode['kind'], levels: Levels, children: LayoutNode[], sizeBytes = 0): LayoutNode {
    const { isOptional, definition, repetition, firstLeaf } = levels
    return { kind, isOptional, definition, repetition, children, firstLeaf, endLeaf: leaves.length, sizeBytes }
  }

  const fields = schema.fields.map((field) => visit(field, [], 0, 0))
  return {
    root: node('struct', { isOptional: false, definition: 0, repetition: 0, firstLeaf: 0 }, fields),
    leaves,
    elements,
  }
}

function annotate({ name, precision, scale }: Primitive): Partial<SchemaElement> {
  switch (name) {
    case 'string':
      return { converted_type: 'UTF8', logical_type: { type: 'STRING' } }
    case 'date':
      return { converted_type: 'DATE', logical_type: { type: 'DATE' } }
    case 'time':
      return { logical_type: { type: 'TIME', isAdjustedToUTC: false, unit: 'MICROS' } }
    case 'timestamp':
    case 'timestamptz':
      return {
        converted_type: 'TIMESTAMP_MICROS',
        logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: name === 'timestamptz', unit: 'MICROS' },
      }
    case 'decimal':
      return { converted_type: 'DECIMAL', precision, scale, logical_type: { type: 'DECIMAL', precision, scale } }
    case 'uuid':
      return { logical_type: { type: 'UUID' } }
    default:
      return {}
  }
}
