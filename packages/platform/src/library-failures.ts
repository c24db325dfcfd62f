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
  // TypeORM releases a query runner when its connection is lost.
  ...['QueryRunnerAlreadyReleasedError', 'QueryRunnerProviderAlreadyReleasedError'],
  // Several services of AWS throttle with the status 400.
  ...['Throttling', 'ThrottlingException', 'ThrottledException', 'RequestThrottled', 'RequestThrottledException'],
  ...['ProvisionedThroughputExceededException', 'RequestLimitExceeded', 'TooManyRequestsException'],
])

/** The codes of Postgres.js. */
const outageCodes: ReadonlySet<unknown> = new Set([
  ...['CONNECTION_CLOSED', 'CONNECTION_DESTROYED', 'CONNECTION_ENDED', 'CONNECT_TIMEOUT'],
])

/** These errors have neither a code nor a name. */
const outageMessages: ReadonlySet<unknown> = new Set([
  // pg and mysql2
  ...['Connection terminated unexpectedly', 'Connection terminated due to connection timeout', 'timeout expired'],
  ...['Client has encountered a connection error and is not queryable', 'timeout exceeded when trying to connect'],
  ...['Query read timeout', "Can't add new command when connection is in closed state", "Can't write in closed state"],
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
  if (outageNames.has(name) || outageCodes.has(code) || outageMessages.has(withoutStatement(message))) return 'outage'
  // A server removes its Unix socket when it stops.
  if (code === 'ENOENT' && error.syscall === 'connect') return 'outage'
  if (code === 'ERR_BAD_RESPONSE' && message === 'stream has been aborted') return 'outage'
  if (typeof error.command === 'string' && smtpCodes.has(code)) return classifySmtp(error)
  if (typeof name !== 'string' || typeof message !== 'string') return undefined
  if (name.startsWith('PrismaClient')) return classifyPrisma(name, code ?? error.errorCode, message)
  if (name === 'DriverAdapterError') return prismaFailures.get(fieldsOf(error.cause).kind)
  if (name.startsWith('Mongo')) return classifyMongo(error, message)
  return (
    classifyRedis(name === 'Error' ? error.constructor?.name : name, message) ?? classifyResponse(findResponse(error))
  )
}

/** Knex puts the statement in front of the driver's message. */
export function withoutStatement(message: unknown): unknown {
  return typeof message === 'string' ? message.slice(message.lastIndexOf(' - ') + 1).replace(/^- /, '') : message
}

/** Bounds the walk through an error's causes, which can form a cycle. */
const CAUSES_MAX = 16

/** Returns an error and the errors that it wraps, outermost first. */
export function listCauses(error: unknown): ErrorFields[] {
  const causes: ErrorFields[] = []
  for (let at = error; causes.length < CAUSES_MAX && typeof at === 'object' && at !== null;) {
    const fields = at as ErrorFields
    causes.push(fields)
    try {
      at = fields.cause ?? findWrappedError(fields)
    } catch {
      // A getter of the error has thrown. The caller must still deal with the error itself.
      break
    }
  }
  return causes
}

/** Returns the driver's error inside one of Sequelize, Prisma, a MongoDB bulk write, a transaction of ioredis or axios. */
function findWrappedError({ original, meta, errorResponse, previousErrors, code, config }: ErrorFields): unknown {
  if (code === 'ERR_CANCELED') return fieldsOf(fieldsOf(config).signal).reason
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

function classifyMongo({ code, errorLabels }: ErrorFields, message: string): Found {
  if (Array.isArray(errorLabels) && errorLabels.includes('TransientTransactionError')) return 'outage'
  if (code === MONGO_AUTHENTICATION_FAILED) return 'login'
  // Mongoose queues operations while it has no connection.
  return mongoOutages.has(code) || /^Operation `[^`]+` buffering timed out/.test(message) ? 'outage' : undefined
}

/** The errors of node-redis differ only in their class, to whose name a bundler may add a number. */
function classifyRedis(className: string, message: string): Found {
  if (/^Too many Cluster redirections\. Last error: \w+: (CLUSTERDOWN|TRYAGAIN) /.test(message)) return 'outage'
  if (/^(Socket)?Timeout(Read)?Error\d*$/.test(className)) return 'outage'
  if (!/^(ReplyError|ErrorReply|SimpleError)\d*$/.test(className)) return undefined
  if (/^(NOAUTH|WRONGPASS) /.test(message)) return 'login'
  return REDIS_OUTAGE.test(message) ? 'outage' : undefined
}

const REDIS_OUTAGE =
  /^(LOADING|READONLY|BUSY|OOM|MISCONF|TRYAGAIN|CLUSTERDOWN|MASTERDOWN|NOREPLICAS|ERR max number of clients) /

const smtpCodes: ReadonlySet<unknown> = new Set([
  'ESOCKET',
  'ECONNECTION',
  'EDNS',
  'EPROTOCOL',
  'EAUTH',
  'EENVELOPE',
  'EMESSAGE',
])

/** nodemailer replaces the code of a network error. The status 421 means that the server is closing the connection. */
function classifySmtp({ code, command, responseCode }: ErrorFields): Found {
  if (code === 'EAUTH') return 'login'
  return responseCode === 421 || (command === 'CONN' && responseCode === undefined) ? 'outage' : undefined
}

/** 500 and 403 are left out: one record can cause them at every attempt, and would stop its partition forever. */
const outageStatuses: ReadonlySet<unknown> = new Set([408, 429, 502, 503, 504])

interface HttpResponse {
  readonly status: unknown
  readonly headers: unknown
}

/** Returns the HTTP response behind an error of axios, got, ky, undici or the AWS SDK. */
export function findResponse(error: ErrorFields): HttpResponse | undefined {
  const { httpStatusCode } = fieldsOf(error.$metadata)
  if (httpStatusCode !== undefined) return { status: httpStatusCode, headers: fieldsOf(error.$response).headers }
  const isOfUndici = typeof error.code === 'string' && error.code.startsWith('UND_ERR_')
  const { headers, statusCode, status = statusCode } = isOfUndici ? error : fieldsOf(error.response)
  // The exceptions of web frameworks have a `response` too, but it is a body that no server has sent.
  return headers === undefined ? undefined : { status, headers }
}

function classifyResponse(response: HttpResponse | undefined): Found {
  if (response?.status === 401) return 'login'
  return outageStatuses.has(response?.status) ? 'outage' : undefined
}

function fieldsOf(value: unknown): ErrorFields {
  return Object(value) as ErrorFields
}
