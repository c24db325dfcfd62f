import { isMapEntry } from './comparison.ts'
import type { Enum, Extend, Extensions, Field, Message, Option, ProtoFile, Range, Reserved } from './file.ts'
import { inScope, type LinkedFile } from './linked-file.ts'
import { byText, normalizedOptions } from './normalized-options.ts'
import { isScalar } from './scalar.ts'

/**
 * Sorts a file and qualifies its type names, so that equivalent files have the same text. Messages, enums and services
 * keep their order, because data identify a message by its index.
 */
export function normalized(linked: LinkedFile): ProtoFile {
  return new Normalizer(linked).file()
}

class Normalizer {
  readonly #linked: LinkedFile

  constructor(linked: LinkedFile) {
    this.#linked = linked
  }

  file(): ProtoFile {
    const { file } = this.#linked
    const scope = file.packageName ?? ''
    return {
      ...file,
      imports: [...new Set(file.imports)].sort(),
      publicImports: [...new Set(file.publicImports)].sort(),
      optionImports: [...new Set(file.optionImports)].sort(),
      options: this.#options(file.options, scope),
      messages: file.messages.map((message) => this.#message(message, scope)),
      enums: file.enums.map((one) => this.#enum(one, scope)),
      extends: this.#extends(file.extends, scope),
      services: file.services.map((service) => ({
        ...service,
        options: this.#options(service.options, scope),
        methods: service.methods.map((method) => ({
          ...method,
          input: this.#typeName(method.input, scope),
          output: this.#typeName(method.output, scope),
          options: this.#options(method.options, scope),
        })),
      })),
    }
  }

  #message(message: Message, outer: string): Message {
    const scope = inScope(message.name, outer)
    const oneofs = message.oneofs.map((oneof) => ({
      ...oneof,
      options: this.#options(oneof.options, scope),
      fields: this.#fields(oneof.fields, scope),
      groups: this.#groups(oneof.groups, scope),
    }))
    const firstOf = ({ fields, groups }: Message['oneofs'][number]) => (fields[0] ?? groups[0])?.number ?? 0
    return {
      ...message,
      reserved: sortedReserved(message.reserved),
      options: this.#options(message.options, scope),
      fields: this.#fields(message.fields, scope),
      oneofs: oneofs.sort((one, other) => firstOf(one) - firstOf(other)),
      groups: this.#groups(message.groups, scope),
      extensions: sortedExtensions(message.extensions),
      extends: this.#extends(message.extends, scope),
      // Map entry messages, which come from descriptors, are folded back into map fields.
      messages: message.messages.filter((one) => !isMapEntry(one)).map((one) => this.#message(one, scope)),
      enums: message.enums.map((one) => this.#enum(one, scope)),
    }
  }

  #fields(fields: readonly Field[], scope: string): readonly Field[] {
    return fields.map((field) => this.#field(field, scope)).sort((one, other) => one.number - other.number)
  }

  #field(field: Field, scope: string): Field {
    const { type } = field
    const sorted = { ...field, options: this.#options(field.options, scope) }
    if (typeof type !== 'string') return { ...sorted, type: { ...type, value: this.#typeName(type.value, scope) } }
    const found = isScalar(type) ? undefined : this.#linked.typeOf(type, scope)
    if (found?.kind !== 'message' || !isMapEntry(found.message)) return { ...sorted, type: this.#typeName(type, scope) }
    const part = (number: number) => {
      const one = found.message.fields.find((candidate) => candidate.number === number)
      return this.#typeName(typeof one?.type === 'string' ? one.type : '', found.fullName)
    }
    return { ...sorted, label: undefined, type: { key: part(1), value: part(2) } }
  }

  #groups(groups: Message['groups'], scope: string): Message['groups'] {
    const sorted = groups.map((group) => ({
      ...group,
      options: this.#options(group.options, scope),
      message: this.#message(group.message, scope),
    }))
    return sorted.sort((one, other) => one.number - other.number)
  }

  /** Merges the `extend` blocks of each extended type. */
  #extends(list: readonly Extend[], scope: string): readonly Extend[] {
    const byType = new Map<string, Field[]>()
    for (const { type, fields } of list) {
      const name = this.#typeName(type, scope)
      byType.set(name, [...(byType.get(name) ?? []), ...fields])
    }
    return [...byType].map(([type, fields]) => ({ type, fields: this.#fields(fields, scope) }))
  }

  #enum(one: Enum, scope: string): Enum {
    const constants = one.constants.map((constant) => ({
      ...constant,
      options: this.#options(constant.options, scope),
    }))
    return {
      ...one,
      reserved: sortedReserved(one.reserved),
      options: this.#options(one.options, scope),
      constants: constants.sort((a, b) => a.number - b.number || byText(a.name, b.name)),
    }
  }

  #options(options: readonly Option[], scope: string): readonly Option[] {
    return normalizedOptions(this.#linked, options, scope)
  }

  #typeName(name: string, scope: string): string {
    return isScalar(name) ? name : `.${this.#linked.typeOf(name, scope).fullName}`
  }
}

/** Splits reserved values into one statement each: numbers first, then names. */
function sortedReserved(reserved: readonly Reserved[]): readonly Reserved[] {
  const values = reserved.flatMap((one) => one.values)
  const isQuoted = reserved.every((one) => one.isQuoted)
  const ranges = values
    .filter((one) => typeof one !== 'string')
    .map(shortened)
    .sort(byStart)
  const names = values.filter((one) => typeof one === 'string').sort()
  return [...ranges, ...names].map((value) => ({ values: [value], isQuoted }))
}

function sortedExtensions(extensions: readonly Extensions[]): readonly Extensions[] {
  const ranges = extensions.flatMap((one) => one.ranges)
  return ranges
    .map(shortened)
    .sort(byStart)
    .map((range) => ({ ranges: [range], options: [] }))
}

function shortened(range: Range | number): Range | number {
  return typeof range !== 'number' && range.from === range.to ? range.from : range
}

function byStart(one: Range | number, other: Range | number): number {
  const startOf = (range: Range | number) => (typeof range === 'number' ? range : range.from)
  return startOf(one) - startOf(other)
}
