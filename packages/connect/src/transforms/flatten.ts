import type { ConnectSchema, ConnectValue, Field } from '@ottla/connect-data'
import { DataError, isPlainObject, kindOfValue, losesNull, lossIn, nullReplacedIn } from '@ottla/connect-data'
import type { ConfigDef } from '../config/config-def.ts'
import {
  entriesOf,
  fieldsOf,
  fieldValue,
  mapOf,
  memoizeBySchema,
  newStruct,
  requireMap,
  requireStruct,
  type StructValue,
  withFields,
} from './fields.ts'
import { keyAndValueTransforms, type OnLoss } from './side.ts'

const settings = {
  delimiter: {
    type: 'STRING',
    default: '.',
    importance: 'MEDIUM',
    doc: 'The separator between the name of a struct or map and the names of its fields.',
  },
} as const satisfies ConfigDef

/** Flattens nested structs or maps into top-level fields such as `address.city`. */
export const flatten = keyAndValueTransforms('Flatten', settings, ({ delimiter }) => {
  const schemaOf = memoizeBySchema((schema) => withFields(schema, flatFields(schema, '', delimiter, false), false))
  return (schema, value, _record, onLoss) => {
    if (value === null) return undefined
    if (schema === null) {
      const entries = flatEntries(requireMap(value), '', delimiter)
      const map = mapOf(entries)
      if (Object.keys(map).length < entries.length)
        onLoss?.(
          lossIn(
            findRepeated(entries),
            'FIELD_DROPPED',
            'Flatten kept only one of two fields with this name',
            'Set another delimiter, and send the records again',
          ),
        )
      return { schema, value: map }
    }
    const flat = schemaOf(schema)
    const values = flatValues(schema, requireStruct(value), onLoss)
    return { schema: flat, value: newStruct(flat.fields!.map((field, index) => [field, values[index]!])) }
  }
})

function findRepeated(entries: readonly (readonly [string, ConnectValue])[]): string {
  const names = new Set<string>()
  return entries.find(([name]) => names.size === names.add(name).size)![0]
}

function flatFields(schema: ConnectSchema, prefix: string, delimiter: string, isOptional: boolean): readonly Field[] {
  return fieldsOf(schema).flatMap(({ name, schema: field }): readonly Field[] => {
    const path = prefix === '' ? name : prefix + delimiter + name
    const mayBeNull = isOptional || field.optional === true
    if (field.type === 'struct' && nestsItself(field))
      throw new DataError(
        `the field ${JSON.stringify(path)} is a struct that contains itself, which cannot be flattened`,
      )
    if (field.type === 'struct') return flatFields(field, path, delimiter, mayBeNull)
    if (field.type === 'map')
      throw new DataError(`the field ${JSON.stringify(path)} is a map, which cannot be flattened with a schema`)
    return [{ name: path, schema: mayBeNull && !field.optional ? { ...field, optional: true } : field }]
  })
}

/** Whether a struct contains itself. A cycle through an array does not count, because arrays are not flattened. */
function nestsItself(struct: ConnectSchema, around: readonly unknown[] = []): boolean {
  const { fields } = struct
  return (
    fields !== undefined &&
    (around.includes(fields) || fields.some(({ schema }) => nestsItself(schema, [...around, fields])))
  )
}

function flatValues(
  schema: ConnectSchema,
  struct: StructValue | null,
  onLoss: OnLoss | undefined,
): readonly ConnectValue[] {
  return fieldsOf(schema).flatMap((field): readonly ConnectValue[] => {
    const value = struct === null ? null : fieldValue(struct, field, true)
    if (struct?.[field.name] === null && losesNull(field, schema))
      onLoss?.({ ...nullReplacedIn(field.name), remedy: 'Remove the default or Flatten, and send the records again' })
    return field.schema.type === 'struct'
      ? flatValues(field.schema, value === null ? null : requireStruct(value), onLoss)
      : [value]
  })
}

function flatEntries(
  map: Parameters<typeof entriesOf>[0],
  prefix: string,
  delimiter: string,
): readonly (readonly [string, ConnectValue])[] {
  return entriesOf(map).flatMap(([name, value]): readonly (readonly [string, ConnectValue])[] => {
    const path = prefix === '' ? String(name) : prefix + delimiter + String(name)
    if (value instanceof Map || (isPlainObject(value) && kindOfValue(value) === 'map')) {
      return flatEntries(value, path, delimiter)
    }
    const kind = kindOfValue(value)
    if (['struct', 'decimal', 'date', 'bigint', 'other'].includes(kind)) {
      throw new DataError(`the field ${JSON.stringify(path)} is of the kind ${kind}, which cannot be flattened`)
    }
    return [[path, value]]
  })
}
