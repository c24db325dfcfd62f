import type { Newer } from '../schema.ts'

interface Problem {
  readonly text: string
  readonly reader: string
  readonly writer: string
}

const KEEP = 'keep the old type, and add a new field beside it'

/** The kinds of difference; `undefined` marks a compatible one. The names are Confluent's, because tools parse them. */
const kinds = {
  PACKAGE_CHANGED: {
    text: 'all messages have other names now, and readers look for the old ones',
    reader: 'keep the package, or use a new subject',
    writer: 'keep the package, or use a new subject',
  },
  MESSAGE_ADDED: undefined,
  MESSAGE_REMOVED: {
    text: 'data may be of this message',
    reader: 'keep it in the file, even if no field uses it any more',
    writer: 'leave the new message out',
  },
  MESSAGE_MOVED: undefined,
  ENUM_ADDED: undefined,
  ENUM_REMOVED: undefined,
  ENUM_CONST_ADDED: undefined,
  ENUM_CONST_CHANGED: undefined,
  ENUM_CONST_REMOVED: undefined,
  FIELD_ADDED: undefined,
  FIELD_REMOVED: undefined,
  FIELD_NAME_CHANGED: undefined,
  FIELD_KIND_CHANGED: { text: 'data have another type under this number', reader: KEEP, writer: KEEP },
  FIELD_SCALAR_KIND_CHANGED: { text: 'the two types are encoded differently', reader: KEEP, writer: KEEP },
  FIELD_NAMED_TYPE_CHANGED: { text: 'data have another message under this number', reader: KEEP, writer: KEEP },
  FIELD_NUMERIC_LABEL_CHANGED: {
    text: 'repeated numbers are encoded differently from single ones',
    reader: 'keep the label, and add a new field beside it',
    writer: 'keep the label, and add a new field beside it',
  },
  FIELD_STRING_OR_BYTES_LABEL_CHANGED: undefined,
  REQUIRED_FIELD_ADDED: {
    text: 'data may lack this field, and are rejected without it',
    reader: 'make it optional',
    writer: 'keep it required',
  },
  REQUIRED_FIELD_REMOVED: {
    text: 'readers that require this field reject data without it',
    reader: 'keep it',
    writer: 'make it optional',
  },
  ONEOF_ADDED: undefined,
  ONEOF_REMOVED: undefined,
  ONEOF_FIELD_ADDED: undefined,
  ONEOF_FIELD_REMOVED: {
    text: 'data may have this field, and would seem to have none of the oneof',
    reader: 'keep it',
    writer: 'leave the new field out of the oneof',
  },
  ONEOF_FIELD_MOVED_TO_TOP_LEVEL: undefined,
  MULTIPLE_FIELDS_MOVED_TO_ONEOF: {
    text: 'data may have several of these fields, and all but one would be lost',
    reader: 'move one field at most',
    writer: 'keep the oneof',
  },
  FIELD_MOVED_TO_EXISTING_ONEOF: {
    text: 'data may have this field beside one of the oneof, and one of them would be lost',
    reader: 'keep it where it was',
    writer: 'keep it where it was',
  },
} as const satisfies Readonly<Record<string, Problem | undefined>>

export type DifferenceKind = keyof typeof kinds
export const differenceKinds = Object.keys(kinds) as readonly DifferenceKind[]

export function isCompatible(kind: DifferenceKind): boolean {
  return kinds[kind] === undefined
}

/** Explains an incompatibility, with advice for the author of the newer schema. */
export function explain(
  { kind, subject }: { readonly kind: DifferenceKind; readonly subject: string },
  newer: Newer,
): string {
  const problem: Problem | undefined = kinds[kind]
  if (problem === undefined) return ''
  return `${problem.text}${subject === '' ? '' : ` (${subject})`}; ${problem[newer]}`
}
