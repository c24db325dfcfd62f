import type { ConnectValue } from '@ottla/connect-data'
import { ConfigError, ConnectError, type ConnectSchema, type Field, fieldOf, isPlainObject } from '@ottla/connect-data'
import type { ConfigDef } from '../config/config-def.ts'
import { entryOf, fieldsOf, fieldValue, type MapValue, requireMap, requireStruct, type StructValue } from './fields.ts'
import type { OnLoss } from './side.ts'

export const pathSettings = {
  'field.syntax.version': {
    type: 'STRING',
    default: 'V1',
    importance: 'HIGH',
    doc: 'The syntax of field names. V1 addresses only top-level fields. V2 also addresses nested fields, with dots between names and backticks around a name that contains dots.',
    check: (value: string) => (/^v[12]$/i.test(value) ? undefined : 'the versions are V1 and V2'),
    recommended: ['V1', 'V2'],
  },
} as const satisfies ConfigDef

/** A path to a field through nested structs or maps. */
export interface FieldPath {
  readonly steps: readonly string[]
  fieldOf(schema: ConnectSchema): Field | undefined
  valueInStruct(schema: ConnectSchema, struct: StructValue, takesDefault: boolean, onLoss?: OnLoss): ConnectValue
  valueInMap(map: MapValue): ConnectValue
}

export function fieldPath(path: string, version: string): FieldPath {
  const steps = /^v1$/i.test(version) ? [path] : stepsOf(path)
  return {
    steps,
    fieldOf: (schema) => {
      let found: Field | undefined
      for (const step of known(steps)) {
        const inside: ConnectSchema = found?.schema ?? schema
        found = fieldsOf(inside).find(({ name }) => name === step)
        if (found === undefined) return undefined
      }
      return found
    },
    valueInStruct: (schema, struct, takesDefault, onLoss) => {
      let inside = schema
      let value: ConnectValue = struct
      for (const step of steps) {
        const field = fieldOf(inside, step)
        if (value === null || field === undefined) return null
        value = fieldValue(requireStruct(value), field, takesDefault, onLoss)
        inside = field.schema
      }
      return value
    },
    valueInMap: (map) => {
      let value: ConnectValue = map
      for (const step of known(steps)) {
        if (value === null) return null
        if (value !== map && !(value instanceof Map) && !isPlainObject(value)) requireMap(value)
        value = entryOf(value as MapValue, step)
      }
      return value
    },
  }
}

function known(steps: readonly string[]): readonly string[] {
  if (steps.length > 0) return steps
  throw new ConnectError('the setting "field" names no field', { javaClass: 'java.lang.IllegalArgumentException' })
}

/**
 * Parses a V2 field path: steps separated by dots, each either a name without dots or any name in backticks. A closing
 * backtick is followed by a dot or the end of the path. A backtick before a dot inside a name is escaped with a
 * backslash.
 */
function stepsOf(path: string): readonly string[] {
  const steps: string[] = []
  let position = 0
  while (position < path.length || (position > 0 && position === path.length)) {
    const step = path[position] === '`' ? /`(.*?)(?<!\\)`(?:\.|$)/sy : /([^.]*)(?:\.|$)/y
    step.lastIndex = position
    const [whole, name] = step.exec(path) ?? []
    if (whole === undefined || name === undefined) {
      throw new ConfigError(`the backtick at position ${position} of the field ${JSON.stringify(path)} is never closed`)
    }
    steps.push(name.replace(/\\`(?=\.)/g, '`'))
    position += whole.length
    if (position === path.length && !whole.endsWith('.')) break
  }
  return steps
}
