export { type ApiInfo, type ApiSpec, type Listener, negotiateVersion } from './api.ts'
export { type BytesInput, joinBytes, sizeOfBytes } from './bytes-input.ts'
export type { MaybePromise } from './compression/codec.ts'
export { consumerLag } from './consumer-lag.ts'
export {
  coordinatorRecordType,
  decodeCoordinatorKey,
  decodeCoordinatorValue,
  encodeCoordinatorKey,
  encodeCoordinatorValue,
} from './coordinator-record.ts'
export { DecodeError, type DecodeErrorKind } from './decode-error.ts'
export { type ErrorName, errorCodes, errorNameOf, errorText, KafkaError } from './errors.ts'
export { asExtension, extensionIn, hasExtension } from './extension.ts'
export {
  type DecodedRequestHeader,
  decodeRequestHeader,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  type RequestOptions,
  responseCorrelationId,
} from './frame.ts'
export { apis, apisByKey } from './generated/api-table.ts'
export { crc32 } from './hashes/crc32.ts'
export { crc32c } from './hashes/crc32c.ts'
export { coordinatorPartition, javaHashCode } from './hashes/java-hash.ts'
export { murmur2, partitionForKey } from './hashes/murmur2.ts'
export {
  type MessageCodec,
  type MessageInput,
  UnsupportedFieldError,
  UnsupportedVersionError,
} from './message.ts'
export { Reader } from './reader.ts'
export { isOverlongString, isShortenedString, STRING_BYTES_MAX, shortenString } from './string-limit.ts'
export type { UnknownTag } from './unknown-tag.ts'
export {
  isUuid,
  METADATA_TOPIC_ID,
  newUuid,
  UUID_BYTES,
  type Uuid,
  uuidFromBytes,
  uuidToBytes,
  ZERO_UUID,
} from './uuid.ts'
export { MessageTooLargeError, Writer } from './writer.ts'
