import { indentJson, removeSpace, replaceOutsideStrings } from '@ottla/java-compat/raw-json'

/** Indents JSON without parsing its values, so that longs and `1.0` are preserved exactly. */
export function spacedJson(text: string): string {
  return indentJson(replaceOutsideStrings(removeSpace(text), /[":]/g, () => ': '))
}

/** Formats a schema for reading or saving to a file. */
export function readableSchema(schema: string, schemaType: string): string {
  return `${(schemaType === 'PROTOBUF' ? schema : spacedJson(schema)).trimEnd()}\n`
}
