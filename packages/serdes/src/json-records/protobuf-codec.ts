import type { DescFile } from '@bufbuild/protobuf'
import { InvalidJsonError } from '@ottla/java-compat/json'
import { parseJson } from '../json.ts'
import { ProtobufJsonError, protobufFromJson } from '../protobuf-values/json-encoder.ts'
import { protobufToJson } from '../protobuf-values/json-printer.ts'
import { messageAt, messageNamed, pathOf } from '../protobuf-values/message-index.ts'
import { type MessagePath, writeMessagePath } from '../serde/message-path.ts'
import { JsonValueError } from './avro-json.ts'

/** Thrown if the message type that a caller chose does not exist in the schema. */
export class MessageTypeError extends TypeError {}

/**
 * Creates a codec that reads any message of a .proto file as JSON, and writes the one named `message`, or the first.
 */
export function protobufCodec(file: DescFile, message: string | undefined, hasDeclaredNames = false) {
  if (message !== undefined) findMessage(file, message)
  let writer: ((text: string) => Uint8Array) | undefined
  return {
    hasPath: true,
    messageType: (path: MessagePath) => messageAt(file, path).typeName,
    text: (data: Uint8Array, path: MessagePath) =>
      protobufToJson(messageAt(file, path), data, { hasDefaults: true, hasDeclaredNames }),
    data: (text: string) => {
      writer ??= writerOf(file, message)
      return writer(text)
    },
  }
}

export function findMessage(file: DescFile, message: string | undefined) {
  try {
    return messageNamed(file, message)
  } catch (error) {
    throw new MessageTypeError((error as Error).message, { cause: error })
  }
}

function writerOf(file: DescFile, message: string | undefined): (text: string) => Uint8Array {
  if (file.messages.length === 0) throw new JsonValueError('the schema defines no message')
  const type = findMessage(file, message)
  const path = writeMessagePath(pathOf(type))
  return (text) => {
    try {
      return Buffer.concat([path, protobufFromJson(type, parseJson(text, { rejectsDuplicates: true }))])
    } catch (error) {
      if (!(error instanceof ProtobufJsonError || error instanceof InvalidJsonError)) throw error
      throw new JsonValueError(error.message, { cause: error })
    }
  }
}
