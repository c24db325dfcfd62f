import { connectSchemaOfMessage, readMessage, writeMessage } from '@ottla/connect-data/protobuf'
import { protobufText } from '@ottla/connect-data/protobuf-text'
import { bufferOf } from '@ottla/platform'
import { protobufTypes } from '@ottla/serdes/formats'
import { ProtobufSchema } from '@ottla/serdes/schemas'
import { SqlError } from '../../errors.ts'
import type { Row, Value } from '../../types/value.ts'
import { listenerForAll } from '../losses.ts'
import type { RecordPart } from '../record-part.ts'
import { inferConnectColumns, toConnectSchema, typeOfPart } from './connect-types.ts'
import { createRowReader, createRowWriter } from './connect-values.ts'
import { lacksField } from './field-matching.ts'
import { projectSchema } from './projection.ts'
import type { SchemaLanguage } from './schema-language.ts'

type Message = Parameters<typeof readMessage>[0]

export const protobufLanguage: SchemaLanguage = {
  schemaType: 'PROTOBUF',

  print: (part) => parseGenerated(part).text,

  async load(text, registry, selector) {
    const types = await protobufTypes()
    const file = await types.compileProtobuf(text, registry)
    const message =
      typeof selector === 'object' ? types.messageAt(file, selector) : findMessage(file.messages, selector)
    return {
      path: types.encoderOf(message, message).path,
      inferColumns: (part, format) => inferConnectColumns(describeMessage(message, format.isExact), part, format),
      async createReader(part, fetchVersions) {
        const texts = lacksField(typeOfPart(part), describeMessage(message)) ? await fetchVersions() : []
        const files = await Promise.all(
          texts
            .filter(({ schemaType }) => schemaType === 'PROTOBUF')
            .map((one) => types.compileProtobuf(one, registry)),
        )
        const versions = files.flatMap(({ messages }) =>
          messages.filter(({ typeName }) => typeName === message.typeName),
        )
        return createMessageReader(message, part, versions)
      },
      createWriter: async (part) => createMessageWriter(message, part),
    }
  },
}

/** A Protobuf message that is generated from columns, with its conversions. */
export interface ProtobufCodec {
  /** The .proto file. */
  readonly schema: string
  serialize(row: Row): Uint8Array
  deserialize(bytes: Uint8Array): Value[] | null
}

/** Creates the codec of the format PROTOBUF_NOSR, whose records have no prefix. */
export function createProtobufCodec(part: RecordPart): ProtobufCodec {
  const schema = parseGenerated(part)
  const message = findMessage(schema.descriptor().messages, undefined)
  const read = createMessageReader(message, part)
  return {
    schema: schema.text,
    serialize: createMessageWriter(message, part),
    deserialize: (bytes) => read(bufferOf(bytes)),
  }
}

function parseGenerated(part: RecordPart): ProtobufSchema {
  const { schemaFullName: name, nullableRepresentation } = part.format
  // An `optional` field has other bytes for 0, which would move a key to another partition.
  const marksPresence = nullableRepresentation === undefined && part.part === 'value'
  const schema = { ...toConnectSchema(typeOfPart(part), { marksPresence }), ...(name !== undefined && { name }) }
  const keepsNull =
    nullableRepresentation === 'WRAPPER' ? 'wrappers' : nullableRepresentation === 'OPTIONAL' || marksPresence
  return ProtobufSchema.parse(protobufText(schema, keepsNull), [])
}

function findMessage(messages: readonly Message[], fullName: string | undefined): Message {
  const message = messages.find(({ typeName }) => fullName === undefined || typeName === fullName)
  if (message !== undefined) return message
  throw new SqlError('schema-not-found', `The Protobuf schema has no message ${fullName ?? 'at all'}.`, {
    hint: messages.length > 0 ? `Its messages are ${messages.map(({ typeName }) => typeName).join(', ')}.` : undefined,
  })
}

function describeMessage(message: Message, isLiteral = false) {
  return connectSchemaOfMessage(message, undefined, { hasFullNames: true, keepsNull: false, isLiteral })
}

function describeFor(message: Message, part: RecordPart) {
  return projectSchema(typeOfPart(part), describeMessage(message), describeMessage(message, true))
}

function createMessageReader(
  message: Message,
  part: RecordPart,
  versions: readonly Message[] = [],
): (payload: Buffer) => Value[] | null {
  const schema = describeFor(message, part)
  const read = readMessage(message, schema, true, { onLoss: listenerForAll(part, schema), readsDetails: true })
  const toRow = createRowReader(
    part,
    schema,
    versions.map((version) => describeMessage(version)),
  )
  return (payload) => toRow(read(payload))
}

function createMessageWriter(message: Message, part: RecordPart): (row: Row) => Uint8Array {
  const schema = describeFor(message, part)
  const { onLoss } = part
  const remedy = `Set ${part.part.toUpperCase()}_PROTOBUF_NULLABLE_REPRESENTATION='OPTIONAL', or use another format`
  const write = writeMessage(message, schema, false, onLoss && ((loss) => onLoss({ ...loss, remedy })))
  const fromRow = createRowWriter(part, schema)
  return (row) => write(fromRow(row))
}
