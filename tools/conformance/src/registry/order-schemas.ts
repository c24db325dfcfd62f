export const typeNames = ['AVRO', 'JSON', 'PROTOBUF'] as const
export type TypeName = (typeof typeNames)[number]

/** A schema in the formats that the clients accept, with a sample value. */
export interface Version {
  readonly schema: string
  readonly references: readonly { readonly name: string; readonly subject: string; readonly version: number }[]
  /** The schema as a message description, for clients that derive a Protobuf schema from a message type. */
  readonly message: Message
  readonly value: Readonly<Record<string, unknown>>
}

interface Message {
  readonly name: string
  readonly fields: readonly (readonly [name: string, type: string])[]
  /** The messages from other files that are used as field types. */
  readonly imports: readonly Message[]
}

type Fields = readonly (readonly [name: string, type: 'int32' | 'string'])[]

/** Returns a schema, a compatible successor and an incompatible one. */
export function versionsOf(type: TypeName): readonly [first: Version, second: Version, broken: Version] {
  const version = (fields: Fields, value: Version['value']): Version => {
    return { schema: schemaText[type](fields), references: [], message: { name: 'Order', fields, imports: [] }, value }
  }
  const id = ['id', 'int32'] as const
  return [
    version([id], { id: 7 }),
    version([id, ['note', 'string']], { id: 8, note: 'thanks' }),
    version([['id', 'string']], { id: 'nine' }),
  ]
}

/** Returns a referenced schema and one that references it. */
export function referenceOf(type: TypeName): {
  readonly subject: string
  readonly schema: string
  readonly by: Version
} {
  const money = { name: 'Money', fields: [['cents', 'int32']], imports: [] } as const
  const { subject, name, schema, by } = referring[type]
  return {
    subject,
    schema,
    by: {
      schema: by,
      references: [{ name, subject, version: 1 }],
      message: { name: 'Bill', fields: [['total', 'Money']], imports: [money] },
      value: { total: { cents: 5 } },
    },
  }
}

const MONEY_JSON = 'http://shop.test/money.json'

const referring = {
  AVRO: {
    subject: 'money-avro',
    name: 'shop.Money',
    schema: '{"type":"record","name":"shop.Money","fields":[{"name":"cents","type":"int"}]}',
    by: '{"type":"record","name":"shop.Bill","fields":[{"name":"total","type":"shop.Money"}]}',
  },
  JSON: {
    subject: 'money-json',
    name: MONEY_JSON,
    schema: `{"$id":"${MONEY_JSON}","type":"object","properties":{"cents":{"type":"integer"}}}`,
    by: `{"title":"Bill","type":"object","properties":{"total":{"$ref":"${MONEY_JSON}"}}}`,
  },
  // Clients register an imported file under its file name.
  PROTOBUF: {
    subject: 'Money.proto',
    name: 'Money.proto',
    schema: 'syntax = "proto3"; message Money { int32 cents = 1; }',
    by: 'syntax = "proto3"; import "Money.proto"; message Bill { Money total = 1; }',
  },
} as const

const schemaText: Readonly<Record<TypeName, (fields: Fields) => string>> = {
  AVRO: (fields) => {
    const list = fields.map(([name, type], index) => ({
      name,
      type: type === 'int32' ? 'int' : type,
      ...(index > 0 && { default: '' }),
    }))
    return JSON.stringify({ type: 'record', name: 'Order', namespace: 'shop', fields: list })
  },
  JSON: (fields) => {
    const properties = fields.map(([name, type]) => [name, { type: type === 'int32' ? 'integer' : type }])
    return JSON.stringify({
      title: 'Order',
      type: 'object',
      properties: Object.fromEntries(properties),
      additionalProperties: false,
    })
  },
  PROTOBUF: (fields) => {
    const lines = fields.map(([name, type], index) => `  ${type} ${name} = ${index + 1};\n`)
    return `syntax = "proto3";\n\nmessage Order {\n${lines.join('')}}\n`
  },
}
