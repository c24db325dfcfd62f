/** The names under which Confluent's converter stores Connect-specific information in Avro schemas. */
export const NAMESPACE = 'io.confluent.connect.avro'
/** The record name for an unnamed struct. */
export const DEFAULT_NAME = `${NAMESPACE}.ConnectDefault`
/** The record name for an entry of a map with non-string keys. */
export const MAP_ENTRY = 'MapEntry'
/** The record name for a schemaless value. */
export const ANYTHING = `${NAMESPACE}.Anything`
/** The name of a struct that represents a union. Only one of its fields is set. */
export const UNION = `${NAMESPACE}.Union`
export const ENUM = `${NAMESPACE}.Enum`
/** Schema parameters with the name and size of a `fixed` that shares a union with other bytes. */
export const FIXED = `${NAMESPACE}.Fixed`
export const FIXED_SIZE = 'connect.fixed.size'
export const RECORD_DOC = `${NAMESPACE}.record.doc`
export const FIELD_DOC = `${NAMESPACE}.field.doc.`
/** A schema parameter which marks a default as belonging to the field rather than to its type. */
export const FIELD_DEFAULT = `${NAMESPACE}.field.default`
export const PRECISION = 'connect.decimal.precision'
export const PRECISION_DEFAULT = '64'

export function splitName(name: string): { readonly namespace: string; readonly short: string } {
  const dot = name.lastIndexOf('.')
  return { namespace: name.slice(0, Math.max(dot, 0)), short: name.slice(dot + 1) }
}
