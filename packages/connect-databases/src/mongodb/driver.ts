/** Loads the `mongodb` driver, and converts values for it and errors from it. */
import type { Socket } from 'node:net'
import { ConnectError, DataError } from '@ottla/connect'
import type * as Mongodb from 'mongodb'
import { z } from 'zod'
import { SqlError } from '../sql/sql-error.ts'
import type { Bson, BsonDocument } from './bson.ts'

export type Driver = Omit<typeof Mongodb, 'default'>

/** The server's codes for elections, shutdowns, network failures, timeouts and lost cursors. */
const TRANSIENT_CODES = new Set([
  6, 7, 43, 63, 64, 89, 91, 133, 134, 150, 175, 189, 234, 237, 262, 9001, 10107, 11600, 11601, 11602, 13388, 13435,
  13436,
])

const AUTHENTICATION_FAILED = 18

/** Matches the server's errors for a position that is not in its oplog. */
const LOST_POSITION = /^(136|286) |^280 .*not found/s

export const connectionString = z
  .string()
  .regex(/^mongodb(\+srv)?:\/\/./, 'it has to start with mongodb:// or mongodb+srv://')
  .meta({ description: 'The connection string, with any options of the Node.js driver.', isSecret: true })

let loading: Promise<Driver> | undefined

export function loadDriver(): Promise<Driver> {
  loading ??= importDriver()
  return loading
}

/**
 * The driver waits for `drain` after a write that the socket did not take. If that socket closes without an error, a task
 * would hang for good, and otherwise it would get the socket's bare error. After a `drain`, the driver notices the closed
 * connection and fails the command with a network error.
 */
async function importDriver(): Promise<Driver> {
  const driver = (await import('mongodb')).default
  // @ts-expect-error: the driver has no types for its internal modules
  const { prototype } = (await import('mongodb/lib/cmap/connection.js')).default.Connection
  const cleanup: (error: Error) => void = prototype.cleanup
  prototype.cleanup = function (this: { readonly socket: Socket }, error: Error) {
    cleanup.call(this, error)
    this.socket.emit('drain')
    // A command that is still being compressed is written later, and must not wait either.
    this.socket.write = () => true
  }
  return driver
}

/** Converts an error of the driver to a database error that says whether to retry. Other errors are unchanged. */
export function classifyError(driver: Driver, cause: unknown): unknown {
  if (driver.BSON.BSONError.isBSONError(cause)) return new DataError(cause.message, { cause })
  if (cause instanceof ConnectError || !(cause instanceof driver.MongoError)) return cause
  const isTransient =
    cause instanceof driver.MongoNetworkError ||
    cause instanceof driver.MongoSystemError ||
    TRANSIENT_CODES.has(Number(cause.code)) ||
    ['ResumableChangeStreamError', 'RetryableWriteError'].some((label) => cause.hasErrorLabel(label))
  const message = cause.message.replace(/(?<=mongodb(\+srv)?:\/\/).*@/, '[redacted]@')
  return new SqlError(`MongoDB: ${message}`, {
    kind: isTransient ? 'transient' : 'other',
    failureClass: cause.code === AUTHENTICATION_FAILED ? 'login' : undefined,
    code: cause.code?.toString(),
  })
}

/** Whether a classified error says that a change stream's position has left the oplog. */
export function isPositionLost(error: unknown): error is SqlError {
  return error instanceof SqlError && LOST_POSITION.test(`${error.code} ${error.message}`)
}

/** The driver serializes a Map as a document, in the order of its keys. */
export function toDriverDocument(driver: Driver, document: BsonDocument): Mongodb.Document {
  return new Map(Array.from(document, ([name, value]) => [name, toDriverValue(driver, value)]))
}

export function toDriverValue(driver: Driver, value: Bson): unknown {
  if (value === null || typeof value !== 'object') return value
  if (Array.isArray(value)) return value.map((item) => toDriverValue(driver, item))
  if (value instanceof Map) return toDriverDocument(driver, value)
  switch (value.type) {
    case 'double':
      return new driver.Double(value.value)
    case 'date': {
      const date = new Date(Number(value.value))
      if (Number.isNaN(date.getTime())) throw new DataError(`the driver cannot write the date ${value.value}`)
      return date
    }
    case 'oid':
      return new driver.ObjectId(value.value)
    case 'numberDecimal':
      return driver.Decimal128.fromString(value.value)
    case 'symbol':
      return new driver.BSONSymbol(value.value)
    case 'code':
      return new driver.Code(value.value, value.scope && toDriverDocument(driver, value.scope))
    case 'binary':
      return new driver.Binary(value.value, value.subtype)
    case 'regex':
      return new driver.BSONRegExp(value.value, value.options)
    case 'timestamp':
      return new driver.Timestamp({ t: value.seconds, i: value.increment })
    case 'minKey':
      return new driver.MinKey()
    case 'maxKey':
      return new driver.MaxKey()
    case 'undefined':
      throw new DataError('the driver cannot write the deprecated type undefined')
  }
}
