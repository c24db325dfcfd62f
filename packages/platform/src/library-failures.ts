/** Recognizes the outages that applications' database and HTTP libraries report in their own terms. */

export type ErrorFields = Readonly<Record<string, unknown>>
type Found = 'outage' | 'login' | undefined

/** Errors that mean a lost connection, an exhausted or closed pool, or a timeout. */
const outageNames: ReadonlySet<unknown> = new Set([
  ...['KnexTimeoutError', 'SequelizeConnectionAcquireTimeoutError', 'SequelizeTimeoutError'],
  ...['MongoNetworkError', 'MongoNetworkTimeoutError', 'MongoServerSelectionError', 'MongooseServerSelectionError'],
  ...['MongoPoolClearedError', 'PoolClearedOnNetworkError', 'MongoWaitQueueTimeoutError', 'MongoOperationTimeoutError'],
  ...['MongoNotConnectedError', 'MongoTopologyClosedError', 'MongoClientClosedError', 'MongoPoolClosedError'],
  ...['MaxRetriesPerRequestError', 'ClusterAllFailedError'],
])

/** The codes of Postgres.js. */
const outageCodes: ReadonlySet<unknown> = new Set([
  ...['CONNECTION_CLOSED', 'CONNECTION_DESTROYED', 'CONNECTION_ENDED', 'CONNECT_TIMEOUT'],
])

/** These errors have neither a code nor a name. */
const outageMessages: ReadonlySet<unknown> = new Set([
  // ioredis
  ...['Command timed out', 'Connection is closed.', "Stream isn't writeable and enableOfflineQueue options is false"],
  // node-redis
  ...['Socket closed unexpectedly', 'Connection timeout', 'The client is offline', 'The client is closed'],
  // A stopping application has closed its pool of pg, mysql2, Knex or Sequelize before the last batch.
  ...['Cannot use a pool after calling end on the pool', 'Pool is closed.', 'Unable to acquire a connection'],
  'ConnectionManager.getConnection was called after the connection manager was closed!',
])

/** Returns undefined for an error that does not show an outage by itself. The error that it wraps still may. */
export function classifyLibraryError(error: ErrorFields): Found {
  const { name, code, message } = error
  if (outageNames.has(name) || outageCodes.has(code) || outageMessages.has(message)) return 'outage'
  if (typeof name !== 'string' || typeof message !== 'string') return undefined
  if (name.startsWith('PrismaClient')) return classifyPrisma(name, code ?? error.errorCode, message)
  if (name === 'DriverAdapterError') return prismaFailures.get(fieldsOf(error.cause).kind)
  if (name.startsWith('Mongo')) return classifyMongo(code, message)
  return classifyRedis(name === 'Error' ? error.constructor?.name : name, message) ?? classifyResponse(error.response)
}

/** Returns the driver's error inside one of Sequelize, Prisma, a MongoDB bulk write or a transaction of ioredis. */
export function findWrappedError({ original, meta, errorResponse, previousErrors }: ErrorFields): unknown {
  return original ?? fieldsOf(meta).driverAdapterError ?? errorResponse ?? fieldsOf(previousErrors)[0]
}

/** Prisma's codes, each with the name that its driver adapters use. */
const prismaFailures = new Map<unknown, Found>([
  ...[
    ...['P1001', 'DatabaseNotReachable', 'P1002', 'P1008', 'SocketTimeout', 'P1017', 'ConnectionClosed'],
    ...['P2024', 'P2037', 'TooManyConnections', 'P2034', 'TransactionWriteConflict'],
  ].map((key) => [key, 'outage'] as const),
  ...['P1000', 'AuthenticationFailed', 'P1003', 'DatabaseDoesNotExist', 'P1010', 'DatabaseAccessDenied'].map(
    (key) => [key, 'login'] as const,
  ),
])

function classifyPrisma(name: string, code: unknown, message: string): Found {
  // A transaction that ran too long has this code too, and can succeed with a smaller batch.
  if (code === 'P2028') return message.includes('Unable to start a transaction') ? 'outage' : undefined
  return prismaFailures.get(code) ?? (name === 'PrismaClientInitializationError' ? 'outage' : undefined)
}

const mongoOutages: ReadonlySet<unknown> = new Set([
  // An unreachable member, and timeouts of the network, an operation or the write concern.
  ...[6, 7, 89, 9001, 262, 64],
  // A shutdown, an election, and a write conflict.
  ...[91, 11600, 189, 10107, 11602, 13435, 13436, 134, 112],
])
const MONGO_AUTHENTICATION_FAILED = 18

function classifyMongo(code: unknown, message: string): Found {
  if (code === MONGO_AUTHENTICATION_FAILED) return 'login'
  // Mongoose queues operations while it has no connection.
  return mongoOutages.has(code) || /^Operation `[^`]+` buffering timed out/.test(message) ? 'outage' : undefined
}

/** The errors of node-redis differ only in their class, to whose name a bundler may add a number. */
function classifyRedis(className: string, message: string): Found {
  if (/^(Socket)?Timeout(Read)?Error\d*$/.test(className)) return 'outage'
  if (!/^(ReplyError|ErrorReply|SimpleError)\d*$/.test(className)) return undefined
  if (/^(NOAUTH|WRONGPASS) /.test(message)) return 'login'
  return REDIS_OUTAGE.test(message) ? 'outage' : undefined
}

const REDIS_OUTAGE =
  /^(LOADING|READONLY|BUSY|OOM|MISCONF|TRYAGAIN|CLUSTERDOWN|MASTERDOWN|NOREPLICAS|ERR max number of clients) /

/** 500 and 403 are left out: one record can cause them at every attempt, and would stop its partition forever. */
const outageStatuses: ReadonlySet<unknown> = new Set([408, 429, 502, 503, 504])

function classifyResponse(response: unknown): Found {
  const { headers, statusCode, status = statusCode } = fieldsOf(response)
  // The exceptions of web frameworks have a `response` too, but it is a body that no server has sent.
  if (headers === undefined) return undefined
  if (status === 401) return 'login'
  return outageStatuses.has(status) ? 'outage' : undefined
}

function fieldsOf(value: unknown): ErrorFields {
  return Object(value) as ErrorFields
}
