// generated, do not edit, from schema/records/internal.ts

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
