import type { Retag, SchemaEntity } from '../schema-tags.ts'
import type { Field, Message, Option, OptionValue, ProtoFile } from './file.ts'

/** The file that defines the options in which tags are stored. */
const META_FILE = 'confluent/meta.proto'

/**
 * Returns the file with the tags of its messages and fields replaced. Paths look like `shop.Order` and `shop.Order.id`.
 */
export function retaggedFile(file: ProtoFile, retag: Retag): ProtoFile {
  const prefix = file.packageName === undefined ? '' : `${file.packageName}.`
  let hasTags = false
  const noting: Retag = (entity, tags) => {
    const next = retag(entity, tags)
    hasTags ||= next.length > 0
    return next
  }
  const messages = file.messages.map((message) => retaggedMessage(message, noting, prefix))
  const isImported = [...file.imports, ...file.publicImports].includes(META_FILE)
  return { ...file, messages, imports: hasTags && !isImported ? [...file.imports, META_FILE] : file.imports }
}

function retaggedMessage(message: Message, retag: Retag, prefix: string): Message {
  const name = `${prefix}${message.name}`
  const fields = (list: readonly Field[]) =>
    list.map((field): Field => {
      const entity: SchemaEntity = { entityPath: `${name}.${field.name}`, entityType: 'sr_field' }
      return { ...field, options: retaggedOptions(field.options, 'field_meta', (tags) => retag(entity, tags)) }
    })
  const entity: SchemaEntity = { entityPath: name, entityType: 'sr_record' }
  return {
    ...message,
    options: retaggedOptions(message.options, 'message_meta', (tags) => retag(entity, tags)),
    fields: fields(message.fields),
    oneofs: message.oneofs.map((oneof) => ({ ...oneof, fields: fields(oneof.fields) })),
    messages: message.messages.map((inner) => retaggedMessage(inner, retag, `${name}.`)),
  }
}

/**
 * Replaces the tags in Confluent's meta option. It may be set in parts, as in `(confluent.field_meta).doc = ""`; if the
 * tags change, it is rewritten as one option.
 */
function retaggedOptions(
  options: readonly Option[],
  name: 'field_meta' | 'message_meta',
  retag: (tags: readonly string[]) => readonly string[],
): readonly Option[] {
  const whole = `(confluent.${name})`
  const own = options.filter((option) => plainName(option) === whole || plainName(option).startsWith(`${whole}.`))
  const parts = own.flatMap((option): (readonly [string, OptionValue])[] => {
    if (option.value.kind === 'message' && plainName(option) === whole) return [...option.value.fields]
    return [[plainName(option).slice(whole.length + 1), option.value]]
  })
  const old = parts.filter(([part]) => part === 'tags').flatMap(([, value]) => textsIn(value))
  const tags = retag(old)
  if (tags.length === old.length && tags.every((tag, index) => tag === old[index])) return options
  const others = parts.filter(([part]) => part !== 'tags')
  const values = tags.map((text): OptionValue => ({ kind: 'text', text }))
  const fields = [...others, ...(tags.length > 0 ? [['tags', { kind: 'list', values }] as const] : [])]
  const rest = options.filter((option) => !own.includes(option))
  return fields.length === 0 ? rest : [...rest, { name: whole, value: { kind: 'message', fields } }]
}

/** Returns an option's name without the leading dot of a fully qualified name. */
function plainName({ name }: Option): string {
  return name.replace(/^\(\./, '(')
}

function textsIn(value: OptionValue): readonly string[] {
  if (value.kind === 'list') return value.values.flatMap(textsIn)
  return value.kind === 'text' ? [value.text] : []
}
