import { DataError } from '../errors.ts'
import { keepName, type Rename, renamedFullName } from '../scrubbed-name.ts'
import { type ConnectSchema, type Field, type LogicalType, logicalTypeOf, type SchemaType } from '../values/schema.ts'
import { ENUM, LOGICAL_NAME, MAP_ENTRY, PRECISION, shortName, TAG, UNION } from './protobuf-names.ts'

const scalars: Partial<Record<SchemaType, string>> = {
  int8: 'int32',
  int16: 'int32',
  int32: 'int32',
  int64: 'int64',
  float32: 'float',
  float64: 'double',
  boolean: 'bool',
  string: 'string',
  bytes: 'bytes',
}

const logicalTypes: Readonly<Record<LogicalType, { readonly type: string; readonly file: string }>> = {
  decimal: { type: 'confluent.type.Decimal', file: 'confluent/type/decimal.proto' },
  date: { type: 'google.type.Date', file: 'google/type/date.proto' },
  time: { type: 'google.type.TimeOfDay', file: 'google/type/timeofday.proto' },
  timestamp: { type: 'google.protobuf.Timestamp', file: 'google/protobuf/timestamp.proto' },
}

const wrappers: Partial<Record<SchemaType, string>> = {
  int32: 'Int32Value',
  int64: 'Int64Value',
  float64: 'DoubleValue',
  boolean: 'BoolValue',
  string: 'StringValue',
  bytes: 'BytesValue',
}

/** Matches a valid Protobuf identifier. */
const validName = /^[A-Za-z_]\w*$/

/**
 * Generates the .proto file that Confluent's converter registers for a struct schema. `keepsNull` declares optional
 * fields as `optional`, or with Google's wrapper types if it is `'wrappers'`. `keepsNames` records the names of
 * logical types in field options.
 */
export function protobufText(
  schema: ConnectSchema | null,
  keepsNull: boolean | 'wrappers',
  rename = keepName,
  keepsNames = false,
): string {
  if (schema?.type !== 'struct') {
    throw new DataError(`only structs can be written in Protobuf, and not ${schema?.type ?? 'values without a schema'}`)
  }
  return new ProtobufText(keepsNull, rename, keepsNames).file(schema)
}

export function messageNameOf(schema: ConnectSchema | null): string {
  return schema?.name || 'ConnectDefault1'
}

class ProtobufText {
  readonly #keepsNull: boolean | 'wrappers'
  readonly #keepsNames: boolean
  readonly #rename: Rename
  readonly #imports = new Set<string>()
  /** The qualified names of the messages defined so far, such as `Order.Person`. */
  readonly #messages = new Set<string>()
  /** The qualified names of the messages currently being written, keyed by their fields, to detect recursion. */
  readonly #open = new Map<readonly Field[], string>()
  #defaultCount = 1
  /** The package with a leading dot, or an empty string. */
  #package = ''

  constructor(keepsNull: boolean | 'wrappers', rename: Rename, keepsNames: boolean) {
    this.#keepsNames = keepsNames
    this.#rename = rename
    this.#keepsNull = keepsNull
  }

  file(schema: ConnectSchema): string {
    const name = renamedFullName(messageNameOf(schema), this.#rename)
    const space = name.slice(0, Math.max(name.lastIndexOf('.'), 0))
    this.#package = space === '' ? '' : `.${space}`
    const message = this.#message(shortName(name), schema.fields ?? [], '')
    const imports = [...this.#imports].map((file) => `import "${file}";\n`).join('')
    return `syntax = "proto3";\n${space === '' ? '' : `package ${space};\n`}${imports}${message}`
  }

  #message(name: string, fields: readonly Field[], scope: string): string {
    const inside = scope === '' ? valid(name) : `${scope}.${valid(name)}`
    this.#messages.add(inside)
    this.#open.set(fields, inside)
    let number = 1
    const lines = fields.map((field) => {
      const tag = field.schema.parameters?.[TAG]
      return this.#member(field, tag === undefined ? number++ : Number(tag), inside)
    })
    this.#open.delete(fields)
    return `message ${name} {\n${lines.join('')}}\n`
  }

  #member({ name, schema }: Field, number: number, scope: string): string {
    if (schema.type === 'struct' && schema.name?.startsWith(UNION)) {
      const fields = schema.fields!.map((field) =>
        this.#field(field, Number(field.schema.parameters?.[TAG] ?? 0), scope, ''),
      )
      const nested = fields.map(({ definition }) => definition).join('')
      return `${nested}oneof ${valid(schema.name.slice(UNION.length))} {\n${fields.map(({ line }) => line).join('')}}\n`
    }
    const wrapper = this.#keepsNull === 'wrappers' && schema.optional && !schema.name && wrappers[schema.type]
    if (wrapper) {
      this.#imports.add('google/protobuf/wrappers.proto')
      return `google.protobuf.${wrapper} ${valid(this.#rename(name))} = ${number};\n`
    }
    const isRepeated = schema.type === 'array' || schema.type === 'map'
    const label = isRepeated ? 'repeated ' : this.#keepsNull === true && schema.optional ? 'optional ' : ''
    const { definition, line } = this.#field({ name, schema }, number, scope, label)
    return definition + line
  }

  #field(field: Field, number: number, scope: string, label: string): { definition: string; line: string } {
    const { schema } = field
    const name = this.#rename(field.name)
    const item = schema.type === 'array' ? schema.valueSchema! : schema
    if (item.type === 'array')
      throw new DataError(`the field ${name} is a list of lists, which Protobuf does not support`)
    if (item !== schema && item.type === 'map')
      throw new DataError(`the field ${name} is a list of maps, which Protobuf does not support`)
    const { type, definition } = this.#type(name, item, scope)
    const options = this.#optionsOf(item)
    return { definition, line: `${label}${type} ${valid(name)} = ${number}${options};\n` }
  }

  #type(
    fieldName: string,
    schema: ConnectSchema,
    scope: string,
  ): { readonly type: string; readonly definition: string } {
    const logical = logicalTypeOf(schema)
    if (logical !== undefined) {
      this.#imports.add(logicalTypes[logical].file)
      return { type: logicalTypes[logical].type, definition: '' }
    }
    const enumName = schema.parameters?.[ENUM]
    if (schema.type === 'string' && enumName !== undefined) {
      const lines = enumLines(enumName, schema.parameters!)
      return {
        type: enumName,
        definition: this.#once(enumName, scope, () => `enum ${valid(enumName)} {\n${lines.join('')}}\n`),
      }
    }
    if (schema.type !== 'struct' && schema.type !== 'map') return { type: scalars[schema.type]!, definition: '' }
    const around = schema.fields && this.#open.get(schema.fields)
    // A nested message can have the same short name, so the reference is fully qualified.
    if (around !== undefined) return { type: `${this.#package}.${around}`, definition: '' }
    const name = this.#rename(shortName(schema.name || `ConnectDefault${++this.#defaultCount}`))
    if (schema.type === 'map') {
      const fields = [
        { name: 'key', schema: schema.keySchema! },
        { name: 'value', schema: schema.valueSchema! },
      ]
      const entry = camelCase(name) + MAP_ENTRY
      return { type: entry, definition: this.#message(entry, fields, scope) }
    }
    // A nested message and a field in the same scope cannot have the same name.
    const type = name === fieldName ? `${name}Message` : name
    return { type, definition: this.#once(type, scope, () => this.#message(type, schema.fields ?? [], scope)) }
  }

  /** Returns a type's definition, or an empty string if this scope or an enclosing scope already defines it. */
  #once(name: string, scope: string, define: () => string): string {
    for (let around = scope; around !== ''; around = around.slice(0, Math.max(around.lastIndexOf('.'), 0))) {
      if (this.#messages.has(`${around}.${name}`)) return ''
    }
    this.#messages.add(`${scope}.${name}`)
    return define()
  }

  #optionsOf(schema: ConnectSchema): string {
    const parameters: [string, string | undefined][] = []
    if (schema.type === 'int8' || schema.type === 'int16') parameters.push(['connect.type', schema.type])
    if (logicalTypeOf(schema) === 'decimal') {
      parameters.push(['precision', schema.parameters?.[PRECISION]], ['scale', schema.parameters?.scale])
    }
    const hasOwnName = logicalTypeOf(schema) === undefined && schema.parameters?.[ENUM] === undefined
    if (this.#keepsNames && hasOwnName && schema.type !== 'map') parameters.push([LOGICAL_NAME, schema.name])
    const given = parameters.filter(([, value]) => value !== undefined)
    if (given.length === 0) return ''
    this.#imports.add('confluent/meta.proto')
    const texts = given.map(([key, value]) => `{key: "${key}", value: ${JSON.stringify(value)}}`)
    return ` [(confluent.field_meta) = {params: [${texts.join(', ')}]}]`
  }
}

/** Lists the constants of an enum. In proto3, unlike proto2, the first one must be 0. */
function enumLines(enumName: string, parameters: Readonly<Record<string, string>>): string[] {
  const symbols = Object.entries(parameters)
    .filter(([key]) => key.startsWith(`${ENUM}.`))
    .map(([key, number]) => ({ name: valid(key.slice(ENUM.length + 1)), number: Number(number) }))
  const zero = symbols.find(({ number }) => number === 0) ?? { name: `${valid(enumName)}_UNSPECIFIED`, number: 0 }
  const lines = [zero, ...symbols.filter((symbol) => symbol !== zero)].map(
    ({ name, number }) => `${name} = ${number};\n`,
  )
  const hasAliases = new Set(symbols.map(({ number }) => number)).size < symbols.length
  return hasAliases ? ['option allow_alias = true;\n', ...lines] : lines
}

function camelCase(name: string): string {
  return name.includes('_')
    ? name.toLowerCase().replace(/(?:^|_+)([a-z\d])/g, (_, letter: string) => letter.toUpperCase())
    : name
}

function valid(name: string): string {
  if (validName.test(name)) return name
  throw new DataError(
    `${JSON.stringify(name)} is not a valid name in Protobuf: use only letters, digits and underscores. Set scrub.invalid.names=true`,
  )
}
