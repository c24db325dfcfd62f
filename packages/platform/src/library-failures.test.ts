import { expect, it } from 'vitest'
import { classifyFailure } from './transient.ts'

class SimpleError extends Error {}
class TimeoutError extends Error {}
const named = (name: string, fields = {}) => Object.assign(new Error('failed'), { name }, fields)
const sequelize = (original: object) => named('SequelizeDatabaseError', { original })
const prisma = (code: string, fields = {}) => named('PrismaClientKnownRequestError', { code, ...fields })
const rawQuery = (cause: object) =>
  prisma('P2010', { meta: { driverAdapterError: named('DriverAdapterError', { cause }) } })
const axios = (status: number) => named('AxiosError', { response: { status, headers: {} } })

it.each([
  ['a shutdown under Sequelize', 'outage', sequelize({ severity: 'FATAL', code: '57P01' })],
  ['a locked role under Sequelize', 'login', sequelize({ severity: 'FATAL', code: '28000' })],
  ['a constraint under Sequelize', 'permanent', sequelize({ severity: 'ERROR', code: '23514' })],
  ['an unreachable server under Prisma', 'outage', prisma('P1001')],
  ['a locked role under Prisma', 'login', prisma('P1010')],
  ['a duplicate key under Prisma', 'permanent', prisma('P2002')],
  ['a failed start of Prisma', 'outage', named('PrismaClientInitializationError')],
  ['a full pool of Prisma', 'outage', prisma('P2028', { message: 'Unable to start a transaction in the given time.' })],
  ['an expired transaction of Prisma', 'permanent', prisma('P2028')],
  ['a raw query without a server', 'outage', rawQuery({ kind: 'DatabaseNotReachable' })],
  ['a raw query in a deadlock', 'outage', rawQuery({ kind: 'postgres', severity: 'ERROR', code: '40P01' })],
  ['a raw query with a null', 'permanent', rawQuery({ kind: 'NullConstraintViolation' })],
  ['a refused mail server', 'outage', named('Error', { code: 'ESOCKET', command: 'CONN' })],
  ['a busy mail server', 'outage', named('Error', { code: 'EPROTOCOL', command: 'CONN', responseCode: 421 })],
  ['a wrong password for mail', 'login', named('Error', { code: 'EAUTH', command: 'AUTH PLAIN', responseCode: 535 })],
  ['an unknown recipient', 'permanent', named('Error', { code: 'EENVELOPE', command: 'RCPT TO', responseCode: 550 })],
  ['a timeout of Knex', 'outage', named('KnexTimeoutError')],
  ['a lost connection of Postgres.js', 'outage', named('Error', { code: 'CONNECTION_CLOSED' })],
  ['a closed pool', 'outage', new Error('Cannot use a pool after calling end on the pool')],
  ['a cut bulk write', 'outage', named('MongoBulkWriteError', { errorResponse: named('MongoNetworkError') })],
  ['an election in MongoDB', 'outage', named('MongoServerError', { code: 10107 })],
  ['a wrong password for MongoDB', 'login', named('MongoServerError', { code: 18 })],
  ['an invalid document', 'permanent', named('MongoServerError', { code: 121 })],
  ["Mongoose's queue", 'outage', named('MongooseError', { message: 'Operation `a.find()` buffering timed out' })],
  ['a loading Redis', 'outage', named('ReplyError', { message: 'LOADING Redis is loading the dataset in memory' })],
  ['a Redis replica', 'outage', new SimpleError("READONLY You can't write against a read only replica.")],
  ['a discarded transaction', 'outage', named('ReplyError', { previousErrors: [new SimpleError('OOM not allowed')] })],
  ['a wrong password for Redis', 'login', new SimpleError('WRONGPASS invalid username-password pair')],
  ['a Redis key of another type', 'permanent', new SimpleError('WRONGTYPE Operation against a key')],
  ['a timeout of node-redis', 'outage', new TimeoutError()],
  ['a message that begins like one of Redis', 'permanent', new Error('BUSY is not a valid state')],
  ['HTTP 503', 'outage', axios(503)],
  ['HTTP 401', 'login', axios(401)],
  ['HTTP 422', 'permanent', axios(422)],
  ['HTTP 500', 'permanent', axios(500)],
  ['HTTP 429 of got', 'outage', named('HTTPError', { response: { statusCode: 429, headers: {} } })],
  ['a response of fetch', 'outage', named('Error', { response: new Response(null, { status: 502 }) })],
  ["a framework's exception", 'permanent', named('UnauthorizedException', { response: { statusCode: 401 } })],
  [
    'a lost connection behind a statement of Knex',
    'outage',
    new Error('insert into "t" - Connection terminated unexpectedly'),
  ],
  [
    'such words in the data under Knex',
    'permanent',
    named('error', { severity: 'ERROR', code: 'P0001', message: 'bad - timeout expired' }),
  ],
  ['a read-only MySQL under Prisma', 'outage', rawQuery({ kind: 'mysql', code: 1290, state: 'HY000' })],
  ['a closed socket of MariaDB under Prisma', 'outage', rawQuery({ kind: 'mysql', code: 45009, state: '08S01' })],
  ['an empty pool of MariaDB under Prisma', 'outage', rawQuery({ kind: 'mysql', code: 45028, state: 'HY000' })],
  ['a check of MySQL under Prisma', 'permanent', rawQuery({ kind: 'mysql', code: 3819, state: 'HY000' })],
  ['a missing Unix socket', 'outage', named('Error', { code: 'ENOENT', syscall: 'connect' })],
  ['a missing file', 'permanent', named('Error', { code: 'ENOENT', syscall: 'open' })],
  ['HTTP 503 of the AWS SDK', 'outage', named('SlowDown', { $metadata: { httpStatusCode: 503 } })],
  ['throttling by AWS', 'outage', named('ThrottlingException', { $metadata: { httpStatusCode: 400 } })],
  ['an invalid request to AWS', 'permanent', named('ValidationException', { $metadata: { httpStatusCode: 400 } })],
  ['HTTP 429 of undici', 'outage', named('ResponseError', { code: 'UND_ERR_RESPONSE', statusCode: 429, headers: {} })],
  ['a released query runner of TypeORM', 'outage', named('QueryRunnerAlreadyReleasedError')],
  [
    'an aborted MongoDB transaction',
    'outage',
    named('MongoServerError', { code: 251, errorLabels: ['TransientTransactionError'] }),
  ],
  [
    'a Redis cluster that is down',
    'outage',
    new Error('Too many Cluster redirections. Last error: ReplyError: CLUSTERDOWN The cluster is down'),
  ],
  [
    'a timed-out signal of axios',
    'outage',
    named('CanceledError', { code: 'ERR_CANCELED', config: { signal: { reason: named('TimeoutError') } } }),
  ],
  [
    'a cut body under axios',
    'outage',
    Object.assign(axios(200), { code: 'ERR_BAD_RESPONSE', message: 'stream has been aborted' }),
  ],
  ['an overruled response', 'permanent', Object.assign(axios(503), { isTransient: false })],
])('classifies %s as %s, also as a cause', (_title, expected, error) => {
  expect(classifyFailure(error)).toBe(expected)
  expect(classifyFailure(new Error('the handler failed', { cause: error }))).toBe(expected)
})
