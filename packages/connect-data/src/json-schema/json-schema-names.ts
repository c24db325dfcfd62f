/** The names under which Confluent's converter stores Connect-specific information in JSON Schemas. */
export const NAMESPACE = 'io.confluent.connect.json'
export const ENUM = `${NAMESPACE}.Enum`
/** The name of a struct that represents a `oneOf`. Only one of its fields is set. */
export const ONE_OF = `${NAMESPACE}.OneOf`
