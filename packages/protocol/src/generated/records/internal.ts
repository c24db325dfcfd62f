// generated, do not edit, from schema/records/internal.ts

import { joinBytes, NO_BYTES } from '../../bytes-input.ts'
import { checkVersion, type MessageCodec, type MessageInput } from '../../message.ts'
import type { Reader } from '../../reader.ts'
import type { UnknownTag } from '../../unknown-tag.ts'
import type { Writer } from '../../writer.ts'

/** Ottla only, in a DescribeCluster request: asks a broker whether it is half broken. */
export interface BrokerFaultQuery {
  unknownTags?: UnknownTag[]
}

export const brokerFaultQuery: MessageCodec<BrokerFaultQuery> = {
  name: 'BrokerFaultQuery',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readBrokerFaultQuery,
  write: writeBrokerFaultQuery,
  create: createBrokerFaultQuery,
}

function readBrokerFaultQuery(reader: Reader, version: number): BrokerFaultQuery {
  checkVersion('BrokerFaultQuery', version, 0, 0)
  const unknownTags = reader.unknownTags()
  const value: BrokerFaultQuery = {}
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeBrokerFaultQuery(writer: Writer, value: MessageInput<BrokerFaultQuery>, version: number): void {
  checkVersion('BrokerFaultQuery', version, 0, 0)
  const { unknownTags } = value
  writer.unknownTags(unknownTags)
}

function createBrokerFaultQuery(value: MessageInput<BrokerFaultQuery> = {}): BrokerFaultQuery {
  const { unknownTags } = value
  const created: BrokerFaultQuery = {}
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a DescribeCluster response: the fault of this broker, and what it does about it. */
export interface BrokerFaultReport {
  message: string
  unknownTags?: UnknownTag[]
}

export const brokerFaultReport: MessageCodec<BrokerFaultReport> = {
  name: 'BrokerFaultReport',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readBrokerFaultReport,
  write: writeBrokerFaultReport,
  create: createBrokerFaultReport,
}

function readBrokerFaultReport(reader: Reader, version: number): BrokerFaultReport {
  checkVersion('BrokerFaultReport', version, 0, 0)
  const message = reader.compactString()
  const unknownTags = reader.unknownTags()
  const value: BrokerFaultReport = { message }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeBrokerFaultReport(writer: Writer, value: MessageInput<BrokerFaultReport>, version: number): void {
  checkVersion('BrokerFaultReport', version, 0, 0)
  const { message = '', unknownTags } = value
  writer.compactString(message)
  writer.unknownTags(unknownTags)
}

function createBrokerFaultReport(value: MessageInput<BrokerFaultReport> = {}): BrokerFaultReport {
  const { message = '', unknownTags } = value
  const created: BrokerFaultReport = { message }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a BrokerHeartbeat request: `wantFence` fences the broker only if none of these brokers is fenced. */
export interface FenceCondition {
  liveBrokerIds: number[]
  unknownTags?: UnknownTag[]
}

export const fenceCondition: MessageCodec<FenceCondition> = {
  name: 'FenceCondition',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readFenceCondition,
  write: writeFenceCondition,
  create: createFenceCondition,
}

function readFenceCondition(reader: Reader, version: number): FenceCondition {
  checkVersion('FenceCondition', version, 0, 0)
  const liveBrokerIds: number[] = new Array(reader.compactArrayLength(4))
  for (let at = 0; at < liveBrokerIds.length; at++) {
    liveBrokerIds[at] = reader.int32()
  }
  const unknownTags = reader.unknownTags()
  const value: FenceCondition = { liveBrokerIds }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeFenceCondition(writer: Writer, value: MessageInput<FenceCondition>, version: number): void {
  checkVersion('FenceCondition', version, 0, 0)
  const { liveBrokerIds = [], unknownTags } = value
  writer.compactArrayLength(liveBrokerIds.length)
  for (const item of liveBrokerIds) writer.int32(item)
  writer.unknownTags(unknownTags)
}

function createFenceCondition(value: MessageInput<FenceCondition> = {}): FenceCondition {
  const { liveBrokerIds = [], unknownTags } = value
  const created: FenceCondition = { liveBrokerIds: liveBrokerIds.slice() }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a Fetch request or response without partitions: tests whether large messages get through. */
export interface Padding {
  bytes: Uint8Array
  unknownTags?: UnknownTag[]
}

export const padding: MessageCodec<Padding> = {
  name: 'Padding',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readPadding,
  write: writePadding,
  create: createPadding,
}

function readPadding(reader: Reader, version: number): Padding {
  checkVersion('Padding', version, 0, 0)
  const bytes = reader.compactBytes()
  const unknownTags = reader.unknownTags()
  const value: Padding = { bytes }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writePadding(writer: Writer, value: MessageInput<Padding>, version: number): void {
  checkVersion('Padding', version, 0, 0)
  const { bytes = NO_BYTES, unknownTags } = value
  writer.compactBytes(bytes)
  writer.unknownTags(unknownTags)
}

function createPadding(value: MessageInput<Padding> = {}): Padding {
  const { bytes = NO_BYTES, unknownTags } = value
  const created: Padding = { bytes: joinBytes(bytes) }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a broker's Fetch request without partitions: asks for a response with `Padding`. */
export interface PaddingQuery {
  unknownTags?: UnknownTag[]
}

export const paddingQuery: MessageCodec<PaddingQuery> = {
  name: 'PaddingQuery',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readPaddingQuery,
  write: writePaddingQuery,
  create: createPaddingQuery,
}

function readPaddingQuery(reader: Reader, version: number): PaddingQuery {
  checkVersion('PaddingQuery', version, 0, 0)
  const unknownTags = reader.unknownTags()
  const value: PaddingQuery = {}
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writePaddingQuery(writer: Writer, value: MessageInput<PaddingQuery>, version: number): void {
  checkVersion('PaddingQuery', version, 0, 0)
  const { unknownTags } = value
  writer.unknownTags(unknownTags)
}

function createPaddingQuery(value: MessageInput<PaddingQuery> = {}): PaddingQuery {
  const { unknownTags } = value
  const created: PaddingQuery = {}
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}
