// generated, do not edit, from schema/94-unregister-controller.ts

import type { ApiSpec } from '../../api.ts'
import { checkVersion, type MessageCodec, type MessageInput } from '../../message.ts'
import type { Reader } from '../../reader.ts'
import type { UnknownTag } from '../../unknown-tag.ts'
import type { Writer } from '../../writer.ts'
import { unregisterControllerInfo } from '../api-table.ts'

/** Removes the registration of a controller. */
export interface UnregisterControllerRequest {
  controllerId: number
  unknownTags?: UnknownTag[]
}

export const unregisterControllerRequest: MessageCodec<UnregisterControllerRequest> = {
  name: 'UnregisterControllerRequest',
  apiKey: 94,
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readUnregisterControllerRequest,
  write: writeUnregisterControllerRequest,
  create: createUnregisterControllerRequest,
}

function readUnregisterControllerRequest(reader: Reader, version: number): UnregisterControllerRequest {
  checkVersion('UnregisterControllerRequest', version, 0, 0)
  const controllerId = reader.int32()
  const unknownTags = reader.unknownTags()
  const value: UnregisterControllerRequest = { controllerId }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeUnregisterControllerRequest(
  writer: Writer,
  value: MessageInput<UnregisterControllerRequest>,
  version: number,
): void {
  checkVersion('UnregisterControllerRequest', version, 0, 0)
  const { controllerId = 0, unknownTags } = value
  writer.int32(controllerId)
  writer.unknownTags(unknownTags)
}

function createUnregisterControllerRequest(
  value: MessageInput<UnregisterControllerRequest> = {},
): UnregisterControllerRequest {
  const { controllerId = 0, unknownTags } = value
  const created: UnregisterControllerRequest = { controllerId }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** The response to UnregisterController. */
export interface UnregisterControllerResponse {
  throttleTimeMs: number
  /** int16. */
  errorCode: number
  errorMessage: string | null
  unknownTags?: UnknownTag[]
}

export const unregisterControllerResponse: MessageCodec<UnregisterControllerResponse> = {
  name: 'UnregisterControllerResponse',
  apiKey: 94,
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readUnregisterControllerResponse,
  write: writeUnregisterControllerResponse,
  create: createUnregisterControllerResponse,
}

function readUnregisterControllerResponse(reader: Reader, version: number): UnregisterControllerResponse {
  checkVersion('UnregisterControllerResponse', version, 0, 0)
  const throttleTimeMs = reader.int32()
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  const unknownTags = reader.unknownTags()
  const value: UnregisterControllerResponse = { throttleTimeMs, errorCode, errorMessage }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeUnregisterControllerResponse(
  writer: Writer,
  value: MessageInput<UnregisterControllerResponse>,
  version: number,
): void {
  checkVersion('UnregisterControllerResponse', version, 0, 0)
  const { throttleTimeMs = 0, errorCode = 0, errorMessage = '', unknownTags } = value
  writer.int32(throttleTimeMs)
  writer.int16(errorCode)
  writer.compactNullableString(errorMessage)
  writer.unknownTags(unknownTags)
}

function createUnregisterControllerResponse(
  value: MessageInput<UnregisterControllerResponse> = {},
): UnregisterControllerResponse {
  const { throttleTimeMs = 0, errorCode = 0, errorMessage = '', unknownTags } = value
  const created: UnregisterControllerResponse = { throttleTimeMs, errorCode, errorMessage }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Removes the registration of a controller. */
export const unregisterControllerApi: ApiSpec<UnregisterControllerRequest, UnregisterControllerResponse> = {
  ...unregisterControllerInfo,
  request: unregisterControllerRequest,
  response: unregisterControllerResponse,
}
