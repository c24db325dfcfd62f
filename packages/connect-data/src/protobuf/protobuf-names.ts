/** The names under which Confluent's converter stores Protobuf-specific information in Connect schemas. */
export const NAMESPACE = 'io.confluent.connect.protobuf'
export const ENUM = `${NAMESPACE}.Enum`
/** The name prefix of a struct that represents a oneof. Only one of its fields is set. */
export const UNION = `${NAMESPACE}.Union.`
/** The schema parameter that holds a Protobuf field number. */
export const TAG = `${NAMESPACE}.Tag`
/** The schema parameter that holds the original type: a scalar's name, a message's full name, or `map`. */
export const TYPE = `${NAMESPACE}.Type`
/** The schema parameter that holds the file of a well-known message, which is imported instead of defined. */
export const IMPORT = `${NAMESPACE}.Import`
export const PRECISION = 'connect.decimal.precision'
export const MAP_ENTRY = 'Entry'

export function shortName(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1)
}

/** The parameter in a field's `confluent.field_meta` option that holds the name of its Connect schema. */
export const LOGICAL_NAME = 'connect.name'
